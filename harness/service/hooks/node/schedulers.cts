/**
 * Finds the jobs of cron libraries, so that a trial can run them early. Firing a library's timer early would run
 * nothing, because the library then checks the clock. Instead, a trial calls the method that the library itself calls
 * when a job is due.
 */
const { EventEmitter }: typeof import("node:events") = require("node:events");
const { relative }: typeof import("node:path") = require("node:path");
const { fileURLToPath, pathToFileURL }: typeof import("node:url") = require("node:url");
const { addJob, callSites, isHeld, titleAmong }: import("./job-list.cts").Exports = require("./job-list.cjs");
const { after, safely }: import("./patch.cts").Exports = require("./patch.cjs");

type Fields = import("./patch.cts").Fields;
type Method = import("./patch.cts").Method;

interface Task {
  readonly title: string;
  readonly pattern: unknown;
  isSet(): unknown;
  /** When the job was set, if that was before the library told us. */
  readonly sinceMs?: number;
}

/** Matches cron patterns that fire at least every three seconds. Such a job counts as polling, not as a timed job. */
const QUICK = /^\*(\/[123])?( +\S+){5}$/;

const adopted = new WeakSet<object>();

const DRIVERS: readonly import("./patch.cts").Driver[] = [
  [
    /\/cron\/dist\/index\.js$/,
    ({ CronJob }) =>
      after((CronJob as Method).prototype, "start", (_given, _result, job) =>
        adopt(job, "fireOnTick", {
          title: titleAmong(job["_callbacks"] as unknown[]) ?? "cron",
          pattern: (job["cronTime"] as Fields)["source"],
          isSet: () => !job["runOnce"] && (job["isActive"] ?? job["running"]),
        }),
      ),
  ],
  [
    /\/node-schedule\/lib\/schedule\.js$/,
    (library) =>
      after(library, "scheduleJob", (given, job) =>
        adopt(job as Fields, "invoke", {
          title: titleAmong(given) ?? "node-schedule",
          pattern: given.filter((one) => typeof one === "string").pop(),
          isSet: () => !(job as Fields)["isOneTimeJob"] && (job as { nextInvocation: Method }).nextInvocation(),
        }),
      ),
  ],
  [
    /\/node-cron\/src\/node-cron\.js$/,
    (library) =>
      after(library, "schedule", (given, task) =>
        adoptOfNodeCron(task as Fields, { title: titleAmong(given) ?? "node-cron", pattern: given[0] }),
      ),
  ],
];

/**
 * Finds the jobs of the libraries croner and node-cron 4 by watching the timers that they set. These libraries are ES
 * modules, so their exports cannot be patched.
 */
function noteTimer(callback: () => unknown, timer: unknown): void {
  const isOfCroner = callback.name === "" && String(callback).includes("this._checkTrigger(");
  if (!isOfCroner && callback.name !== "heartBeat") return;
  const sites = callSites();
  const entry = isOfCroner ? /\/croner\/dist\// : /\/node-cron\/dist\/.*node-cron\.[cm]?js$/;
  const file = sites.map((site) => site.getFileName() ?? "").find((one) => entry.test(one));
  if (file === undefined) return;
  import(file.startsWith("file:") ? file : pathToFileURL(file).href)
    .then((loaded) => ({ ...loaded.default, ...loaded }))
    .then(({ Cron, getTasks }) =>
      isOfCroner ? adoptOfCroner(Cron.prototype, callback, sites) : adoptByTimer(getTasks(), timer, sites),
    )
    // Ignore errors, so that the service keeps working with a version of the library that we do not know.
    .catch(() => undefined);
}

function adoptOfCroner(prototype: Fields, callback: () => unknown, sites: readonly NodeJS.CallSite[]): void {
  const original = prototype["_checkTrigger"];
  prototype["_checkTrigger"] = function (this: Fields & Record<"getPattern" | "isRunning", Method>) {
    const [title, pattern] = [titleAmong([this["fn"]]) ?? "croner", this.getPattern()];
    adopt(this, "_trigger", { title, pattern, isSet: () => pattern && this.isRunning() }, sites);
  };
  try {
    callback();
  } finally {
    prototype["_checkTrigger"] = original;
  }
}

function adoptByTimer(tasks: Map<string, Fields>, timer: unknown, sites: readonly NodeJS.CallSite[]): void {
  for (const task of tasks.values())
    if ((task["runner"] as Fields | undefined)?.["heartBeatTimeout"] === timer)
      adoptOfNodeCron(task, { title: "node-cron", pattern: task["cronExpression"] }, sites);
}

/** Takes a task of version 3, or of version 4, which has a runner. */
function adoptOfNodeCron(task: Fields, named: Omit<Task, "isSet">, sites = callSites()): void {
  const runner = task["runner"] as Fields | undefined;
  if (runner) adopt(runner, "onMatch", { ...named, isSet: () => runner["running"] }, sites);
  else adopt(task, "now", { ...named, isSet: () => (task["_scheduler"] as Fields)["timeout"] }, sites);
}

/**
 * node-cron runs a job that is given as a file in a child process. There, a message names the file. The task shows
 * itself when it starts (version 4), or when it gets its listener (version 3).
 */
function watchDaemon(): void {
  if (!/\/node-cron\/.*\/daemon\.c?js$/.test(process.argv[1] ?? "")) return;
  const order: Fields = {};
  const adoptOrdered = (task: unknown): void =>
    safely(() => {
      const path = String(order["path"]);
      const title = `node-cron in ${relative(".", path.startsWith("file:") ? fileURLToPath(path) : path)}`;
      adoptOfNodeCron(task as Fields, { title, pattern: order["cron"], sinceMs: performance.timeOrigin }, []);
    });
  // Listen only after the library does, because the first listener takes the messages that are waiting.
  after(EventEmitter.prototype, "on", ([event], emitter) => {
    const listen = (then: (given: Fields) => unknown) =>
      (emitter as NodeJS.EventEmitter).prependOnceListener(String(event), then);
    if (event === "message" && emitter === process) listen((message) => Object.assign(order, message));
    if (event === "task:started") listen((context) => adoptOrdered(context["task"]));
    if (event === "task-done") adoptOrdered(emitter);
  });
}

function adopt(owner: Fields, method: string, { title, pattern, isSet, ...starter }: Task, sites = callSites()): void {
  const run = owner[method];
  if (adopted.has(owner) || typeof run !== "function" || QUICK.test(String(pattern))) return;
  adopted.add(owner);
  const job = addJob(title, sites, starter);
  if (job === undefined) return;
  owner[method] = (...given: unknown[]) => (isHeld(job) ? undefined : run.apply(owner, given));
  job.isSet = () => Boolean(isSet());
  job.wake = async (round) => {
    // Pass the start of the current hour as the scheduled time. A job may use that time as the key of a lock, so all
    // replicas must get the same value.
    const hourMs = new Date().setMinutes(0, 0, 0);
    const start = () => run.call(owner, new Date(hourMs));
    // node-cron's coordinator elects one replica for each scheduled time. A later run needs a later time.
    const { runCoordinated } = owner as Record<string, Method | undefined>;
    await (runCoordinated ? runCoordinated.call(owner, new Date(hourMs + round), start) : start());
    return false;
  };
}

const exported = { DRIVERS, noteTimer, watchDaemon };
export type Exports = typeof exported;
module.exports = exported;
