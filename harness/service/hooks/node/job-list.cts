/**
 * Keeps the list of this process's timed jobs, and listens on a socket for commands to run a job early.
 * `../timer-sockets.ts` describes the protocol.
 */
const fs: typeof import("node:fs") = require("node:fs");
const net: typeof import("node:net") = require("node:net");
const { safely }: import("./patch.cts").Exports = require("./patch.cjs");
const { settings, frameOf }: import("./project-lines.cts").Exports = require("./project-lines.cjs");

export interface Job {
  readonly name: string;
  readonly sinceMs: number;
  readonly startedBy: string | undefined;
  mayOverlap?: boolean;
  isSet(): boolean;
  /** Runs the job now. Resolves to true if that run has certainly ended, and to false if it may still be going on. */
  wake(round: number): Promise<boolean>;
}

/**
 * The maximum number of tracked jobs, because requests may set any number of timers. Later jobs are ignored, so the
 * jobs that were scheduled at startup always stay in the list.
 */
const JOBS_MAX = 500;
const FRAMES = 30;

const jobs: Job[] = [];

/** Returns the current stack frames, without those of Node.js and of this hook. */
function callSites(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: (_: Error, sites: unknown) => sites, stackTraceLimit: FRAMES });
  try {
    return (new Error().stack as unknown as NodeJS.CallSite[]).filter((site) => {
      const file = site.getFileName();
      return file && !file.startsWith("node:") && !file.startsWith(__dirname);
    });
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

function addJob(title: string, sites: readonly NodeJS.CallSite[], starter?: Partial<Job>): Job | undefined {
  if (jobs.length >= JOBS_MAX) return undefined;
  const [frame] = sites.flatMap(frameOf);
  const base = frame ? `${title} in ${frame.file}` : title;
  const { length } = jobs.filter(({ name }) => name === base || name.startsWith(`${base} (`));
  const job: Job = {
    name: length > 0 ? `${base} (${length + 1})` : base,
    sinceMs: starter?.sinceMs ?? Date.now(),
    startedBy: starter?.name,
    isSet: () => false,
    wake: async () => true,
  };
  // Do not rely on the process id for a unique name, because two sandboxed processes may have the same one.
  if (jobs.push(job) === 1) listen(String(Math.floor(Math.random() * 1e9)), serveJobs);
  return job;
}

/**
 * Returns the name of the last named function in `values`, as a title for a job. Earlier functions may be wrappers
 * around the job.
 */
function titleAmong(values: readonly unknown[]): string | undefined {
  return values.flatMap((one) => (typeof one === "function" && /^(?:bound )?(\w+)$/.exec(one.name)?.[1]) || []).pop();
}

/** Whether the job must skip its scheduled runs for now, because a trial decides when the job runs. */
function isHeld({ name }: Job): boolean {
  return safely(() => fs.readFileSync(`${settings.timers}/held`, "utf8").split("\n").includes(name)) ?? false;
}

function listen(suffix: string, serve: (socket: import("node:net").Socket) => void): void {
  net
    .createServer({ allowHalfOpen: true }, (socket) => serve(socket.on("error", () => undefined).unref()))
    .on("error", () => undefined)
    .listen({ path: `${settings.timers}/${encodeURIComponent(settings.sender)}.${suffix}`, exclusive: true })
    .unref();
}

function serveJobs(socket: import("node:net").Socket): void {
  socket.once("data", async (data) => {
    const reply = await replyTo(String(data)).catch((error) => ({ error: String(error) }));
    socket.end(JSON.stringify(reply));
  });
}

async function replyTo(message: string): Promise<object> {
  const { wake, round } = JSON.parse(message);
  const set = jobs.filter((job) => safely(job.isSet));
  if (wake === undefined) return { jobs: set };
  return { hasEnded: await set.find(({ name }) => name === wake)?.wake(round) };
}

const exported = { addJob, callSites, isHeld, listen, titleAmong };
export type Exports = typeof exported;
module.exports = exported;
