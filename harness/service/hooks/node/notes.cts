/**
 * Writes the line hook's records ("notes") to a file. The hook is on only while that file exists and is below its size
 * limit.
 */
const fs: typeof import("node:fs") = require("node:fs");
const { follow, originNow }: import("./origins.cts").Exports = require("./origins.cjs");
const { safely, textOf }: import("./patch.cts").Exports = require("./patch.cjs");
const { settings }: import("./project-lines.cts").Exports = require("./project-lines.cjs");

const KEY_HEADER = /^[\w-]*idempoten[\w-]*: *(.*)/im;
// Keep the real clock, because the service may install fake timers later.
const nanosNow = process.hrtime.bigint;

function isOn(): boolean {
  const size = safely(() => fs.statSync(settings.notes, { throwIfNoEntry: false })?.size);
  const hasRoom = size !== undefined && size < settings.bytesMax;
  follow(hasRoom);
  return hasRoom;
}

/** The current time in microseconds, on the machine's monotonic clock. */
function microsNow(): number {
  return Number(nanosNow() / 1000n);
}

/** The current time and source lines, or undefined if the hook is off. */
function begin() {
  return isOn() ? { at: microsNow(), frames: originNow() } : undefined;
}

/** `at` must be a time before the store or the mock can have received the statement or call. */
function note(kind: string, read: () => string | readonly string[], at = microsNow()): void {
  safely(() => isOn() && write({ kind, at, text: read(), frames: originNow() }));
}

function write(entry: object): void {
  safely(() => append(settings.notes, JSON.stringify({ ...entry, sender: settings.sender, pid: process.pid })));
}

/** Notes an HTTP call that has reached its server. `../unmocked-calls.ts` reads it. */
function notePort(socket: unknown, request: unknown, head: unknown): void {
  safely(() => {
    if (!fs.existsSync(settings.ports)) return;
    const [, key = ""] = KEY_HEADER.exec(String(head)) ?? [];
    append(
      settings.ports,
      [textOf(socket, "remotePort"), textOf(request, "method"), textOf(request, "path"), key].join(" "),
    );
  });
}

function append(path: string, line: string): void {
  const file = fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_APPEND);
  safely(() => fs.writeSync(file, `${line}\n`));
  fs.closeSync(file);
}

function sayLoaded(): void {
  safely(() => fs.writeFileSync(settings.loaded, ""));
}

const exported = { isOn, microsNow, begin, note, notePort, write, sayLoaded };
export type Exports = typeof exported;
module.exports = exported;
