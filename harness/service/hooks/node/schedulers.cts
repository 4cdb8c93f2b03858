/**
 * Finds the jobs of cron libraries, so that a trial can run them early. Firing a library's timer early would run
 * nothing, because the library then checks the clock. Instead, a trial calls the method that the library itself calls
 * when a job is due.
 */
const { pathToFileURL }: typeof import("node:url") = require("node:url");
const { addJob, callSites, isHeld, titleAmong }: import("./job-list.cts").Exports = require("./job-list.cjs");
const { after }: import("./patch.cts").Exports = require("./patch.cjs");

type Fields = import("./patch.cts").Fields;
type Method = import("./patch.cts").Method;

interface Task {
  readonly title: string;
  readonly pattern: unknown;
  isSet(): unknown;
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
        adopt(task as Fields, "now", {
          title: titleAmong(given) ?? "node-cron",
          pattern: given[0],
          isSet: () => ((task as Fields)["_scheduler"] as Fields)["timeout"],
        }),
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
      isOfCroner ? adoptOfCroner(Cron.prototype, callback, sites) : adoptOfNodeCron(getTasks(), timer, sites),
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

function adoptOfNodeCron(tasks: Map<string, Fields>, timer: unknown, sites: readonly NodeJS.CallSite[]): void {
  for (const task of tasks.values()) {
    const [runner, pattern] = [task["runner"] as Fields | undefined, task["cronExpression"]];
    if (runner && runner["heartBeatTimeout"] === timer)
      adopt(runner, "onMatch", { title: "node-cron", pattern, isSet: () => runner["running"] }, sites);
  }
}

function adopt(owner: Fields, method: string, { title, pattern, isSet }: Task, sites = callSites()): void {
  const run = owner[method];
  if (adopted.has(owner) || typeof run !== "function" || QUICK.test(String(pattern))) return;
  adopted.add(owner);
  const job = addJob(title, sites);
  if (job === undefined) return;
  owner[method] = (...given: unknown[]) => (isHeld(job) ? undefined : run.apply(owner, given));
  job.isSet = () => Boolean(isSet());
  job.wake = async () => {
    // Pass the start of the current hour as the scheduled time. A job may use that time as the key of a lock, so all
    // replicas must get the same value.
    await run.call(owner, new Date(new Date().setMinutes(0, 0, 0)));
    return false;
  };
}

const exported = { DRIVERS, noteTimer };
export type Exports = typeof exported;
module.exports = exported;
