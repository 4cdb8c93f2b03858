/** Tells whether this process works or awaits something, apart from its timers. When in doubt, it says yes. */
const children: typeof import("node:child_process") = require("node:child_process");
const channels: typeof import("node:diagnostics_channel") = require("node:diagnostics_channel");
const fs: typeof import("node:fs") = require("node:fs");
const { Socket }: typeof import("node:net") = require("node:net");
const promised: typeof import("node:timers/promises") = require("node:timers/promises");
const { after, safely }: import("./patch.cts").Exports = require("./patch.cjs");

/** These resources only wait for input. Any other one is a task, such as a file read. */
const PASSIVE = /^(TCP\w*Wrap|PipeWrap|TTYWrap|ProcessWrap|Timeout)$/;
/** A child process may leave a process behind, which is no child of this one. */
const AFTER_CHILD_NANOS = 3_000_000_000n;
// Keep the original, so that the hook's own reads do not count as those of a poll.
const nanosNow = process.hrtime.bigint;

/** The connections that this process has opened, each with the bytes that it had read when it last sent something. */
const connections = new Map<import("node:net").Socket, number>();
/** The HTTP calls whose replies have not fully arrived. A timeout may end a stalled body, and start other work. */
const calls = new Set<object>();
/** Keeps the channels, because an unreferenced one can lose its subscribers. */
const subscribed: object[] = [];
/** The ports of all servers that this process has reached. 0 stands for a Unix socket. */
const peers = new Set<number>();
/** The open `stat` file of each thread. */
const threads = new Map<string, number>();
const buffer = Buffer.alloc(64);
/** Counts what has timers that are not known here, such as worker threads and child processes. */
let helpers = 0;
let childrenEndAt = 0n;
let wasAsked = false;

function watchWork(onSend: () => void): void {
  for (const method of ["connect", "_write", "_writev"])
    after(Socket.prototype, method, (_given, _result, self) => {
      if (self["server"] || self["_isStdio"]) return;
      const socket = self as unknown as import("node:net").Socket;
      if (!connections.has(socket))
        socket.once("connect", () => peers.add(socket.remotePort ?? 0)).once("close", () => connections.delete(socket));
      connections.set(socket, socket.bytesRead);
      onSend();
    });
  watchCalls();
  process.on("worker", (worker) => {
    helpers += 1;
    worker.once("exit", () => (helpers -= 1));
  });
  after(children.ChildProcess.prototype, "spawn", (_given, _result, child) => {
    // Idemproof itself checks the processes from before the first answer, such as the child of `npm start`.
    if (!wasAsked) return;
    helpers += 1;
    (child as unknown as NodeJS.EventEmitter).once("close", () => {
      helpers -= 1;
      noteEndOfChild();
    });
  });
  for (const method of ["execSync", "execFileSync", "spawnSync"]) after(children, method, noteEndOfChild);
  // Node.js does not list a wait that lets the process end.
  const noteWait = (given: unknown[]): void => {
    if ((given.at(-1) as { ref?: boolean } | undefined)?.ref === false) helpers += 1;
  };
  after(promised, "setInterval", noteWait);
  after(Atomics, "waitAsync", () => (helpers += 1));
}

function watchCalls(): void {
  const on = (
    name: string,
    listener: (message: { request: object; response: NodeJS.EventEmitter }) => unknown,
  ): void => {
    const channel = channels.channel(name);
    channel.subscribe((message) => safely(() => listener(message as Parameters<typeof listener>[0])));
    subscribed.push(channel);
  };
  on("undici:request:headers", ({ request }) => calls.add(request));
  for (const end of ["trailers", "error"]) on(`undici:request:${end}`, ({ request }) => calls.delete(request));
  // Despite its name, this channel reports the head of a response.
  on("http.client.response.finish", ({ response }) => calls.add(response.once("close", () => calls.delete(response))));
}

function noteEndOfChild(): void {
  if (wasAsked) childrenEndAt = nanosNow() + AFTER_CHILD_NANOS;
}

/** `knownTimers` counts the known timers that keep the process alive. */
function hasWork(knownTimers: number): boolean {
  if (!wasAsked) {
    wasAsked = true;
    return true;
  }
  // A message may be on its way in the channel to a parent process.
  if (helpers > 0 || nanosNow() < childrenEndAt || process.connected) return true;
  for (const [socket, bytes] of connections) if (!socket.destroyed && socket.bytesRead === bytes) return true;
  for (const call of calls) if (!Reflect.get(call, "complete")) return true;
  const resources = process.getActiveResourcesInfo();
  if (resources.filter((name) => name === "Timeout").length > knownTimers) return true;
  return resources.some((name) => !PASSIVE.test(name));
}

/** Native code, such as a password hash, runs in other threads. Only Linux shows them. */
function hasRunningThread(): boolean {
  const isRunning = (id: string): boolean => {
    const file = threads.get(id) ?? fs.openSync(`/proc/self/task/${id}/stat`, "r");
    threads.set(id, file);
    return !buffer.toString("latin1", 0, fs.readSync(file, buffer, 0, buffer.length, 0)).includes(") S ");
  };
  return safely(() => fs.readdirSync("/proc/self/task").some((id) => id !== `${process.pid}` && isRunning(id))) ?? true;
}

const exported = { peers, watchWork, hasWork, hasRunningThread };
export type Exports = typeof exported;
module.exports = exported;
