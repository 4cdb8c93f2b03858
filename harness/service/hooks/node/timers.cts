/**
 * Shows each timer to the clock. A timer of more than three seconds that the service's own code sets is also a timed job,
 * which a trial can fire early.
 */
const timers: typeof import("node:timers") = require("node:timers");
const promised: typeof import("node:timers/promises") = require("node:timers/promises");
const { track, trackSleep }: import("./clock.cts").Exports = require("./clock.cjs");
const { addJob, callSites, isHeld, titleAmong }: import("./job-list.cts").Exports = require("./job-list.cjs");
const { safely, wrap }: import("./patch.cts").Exports = require("./patch.cjs");
const { frameOf }: import("./project-lines.cts").Exports = require("./project-lines.cjs");
const { noteTimer }: import("./schedulers.cts").Exports = require("./schedulers.cjs");

type Callback = (...values: unknown[]) => unknown;

interface Loop {
  readonly job: import("./job-list.cts").Job;
  /**
   * The source lines that set the timer. Once this timer has fired or is cleared, a new timer from the same lines, or
   * with the same callback, counts as the same job.
   */
  readonly site: string;
  readonly callback: Callback;
  firedAt: number;
}

/** Timers of at least this length can be fired early. `clock.cts` deals with shorter ones. */
const LONG_MS = 3_001;
/** With an interval up to this length, a slow run of a job may overlap the next run. */
const OVERLAPS_MS_MAX = 60_000;
/**
 * Matches a short callback that only exits or aborts. That timer is a deadline, not a job, so it is never fired early.
 */
const DEADLINE = /^(?!.*\b(await|catch|then)\b)(?=.{0,200}$).*\b(exit|kill|abort|reject)\(/s;

const loops: Loop[] = [];
/** The job whose `setTimeout` callback is running now. A job that this callback creates names it in `startedBy`. */
let starter: Loop["job"] | undefined;

function keepTimers(): void {
  for (const owner of [globalThis, timers])
    for (const method of ["setTimeout", "setInterval"])
      wrap(owner, method, (original) => (callback, ...rest) => {
        const set = (run: unknown) => (original as Callback)(run, ...rest) as NodeJS.Timeout;
        if (typeof callback !== "function") return set(callback);
        const [ms, values, isOnce] = [Number(rest[0]), rest.slice(1), method === "setTimeout"];
        const loop = ms >= LONG_MS && safely(() => loopFor(callback as Callback, values));
        const timer = loop ? arm(loop, set, isOnce, (self) => callback.apply(self, values)) : set(callback);
        if (loop) Object.assign(loop.job, { everyMs: ms, mayOverlap: !isOnce && ms <= OVERLAPS_MS_MAX });
        else safely(() => noteTimer(callback as Callback, timer));
        safely(() => track(timer, DEADLINE.test(String(callback)) ? undefined : callback));
        return timer;
      });
  wrap(promised, "setTimeout", (original) => (ms, value, options) => {
    const own = (original as Callback)(ms, value, options);
    if (typeof ms !== "number") return own;
    if ((options as { ref?: boolean } | undefined)?.ref !== false) trackSleep(own as Promise<unknown>);
    let timer: NodeJS.Timeout | undefined;
    // A trial cannot fire the caller's timer (`own`) early, so set a second timer that it can fire. Keep `own` too: it
    // rejects when the caller's signal aborts, and it decides whether the process stays alive.
    return new Promise((resolve, reject) => {
      timer = setTimeout(resolve, ms, value).unref();
      (own as Promise<unknown>).then(() => timer?.ref(), reject);
    }).finally(() => clearTimeout(timer));
  });
  const scheduler = Object.getPrototypeOf(promised.scheduler);
  wrap(scheduler, "wait", () => (ms, options) => promised.setTimeout(ms as number, undefined, options as object));
}

function arm(loop: Loop, set: (run: unknown) => NodeJS.Timeout, isOnce: boolean, call: Callback): NodeJS.Timeout {
  const { job } = loop;
  const run = (): unknown => {
    loop.firedAt = performance.now();
    if (isOnce) [job.isSet, starter] = [() => false, job];
    try {
      return call(timer);
    } finally {
      starter = undefined;
    }
  };
  const timer: NodeJS.Timeout = set(() => {
    if (!isHeld(job)) run();
    else if (isOnce) timer.refresh();
  });
  job.isSet = () => !Reflect.get(timer, "_destroyed");
  job.wake = async () => {
    if (isOnce) clearTimeout(timer);
    try {
      const result = run();
      await result;
      return result instanceof Promise;
    } catch (error) {
      // A job that throws before it sets its next timer will never run again. Raise the error as an unhandled
      // rejection, as would happen without Idemproof. If the process then crashes, its restart sets the timer again.
      if (!job.isSet()) void Promise.reject(error);
      throw error;
    }
  };
  return timer;
}

/**
 * Finds or creates the job for a timer. Returns undefined if a library set the timer, or if the timer is a timeout that
 * only exits or aborts.
 */
function loopFor(callback: Callback, values: readonly unknown[]): Loop | undefined {
  const sites = callSites();
  const [caller] = sites;
  const isOwn = caller && (frameOf(caller).length > 0 || caller.getFileName()?.includes("/@nestjs/schedule/"));
  if (!isOwn || DEADLINE.test(String(callback))) return undefined;
  // For a `sleep` helper, identify the job by its callers too, because several loops may share that helper.
  const isSleep = callback.name === "" && String(callback).includes("[native code]");
  const frames = sites.flatMap(frameOf).slice(0, isSleep ? 3 : 1);
  const site = frames.map(({ file, line }) => `${file}:${line},`).join("");
  const isSame = (one: Loop) => one.callback === callback || one.site.startsWith(site) || site.startsWith(one.site);
  const [idle] = loops
    .filter((one) => !one.job.isSet() && isSame(one))
    .sort((one, other) => other.firedAt - one.firedAt);
  if (idle) return idle;
  const job = addJob(titleAmong([callback, ...values]) ?? "timer", sites, starter);
  if (job) loops.push({ job, site, callback, firedAt: 0 });
  return job && loops.at(-1);
}

const exported = { keepTimers };
export type Exports = typeof exported;
module.exports = exported;
