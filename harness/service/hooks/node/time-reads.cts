/**
 * Notices when a poll reads the time. Such a poll may keep deadlines in memory, so an early turn does not show what a
 * later one would do.
 */
const { callSites }: import("./origins.cts").Exports = require("./origins.cjs");
const { after, safely }: import("./patch.cts").Exports = require("./patch.cjs");

/** These read the time only for their own connections. */
const DRIVERS = /^node:|\/node_modules\/(pg|pg-pool|mysql2|ioredis|@redis|undici)\//;
const FRAMES = 8;

/** Returns a function that tells whether the time was read since its last call. With `true`, it watches until a read. */
function watchTimeReads(): (watches: boolean) => boolean {
  let [isWatching, hasRead] = [false, false];
  const note = (): void => {
    if (!isWatching || hasRead) return;
    const files = callSites(FRAMES).flatMap((site) => site.getFileName() ?? []);
    hasRead = !DRIVERS.test(files.find((file) => !file.startsWith(__dirname)) ?? "");
  };
  after(Date, "now", note);
  after(Object.getPrototypeOf(performance), "now", note);
  after(process.hrtime, "bigint", note);
  for (const method of ["hrtime", "uptime"]) after(process, method, note);
  after(require("node:os"), "uptime", note);
  const now: object = Reflect.get(globalThis, "Temporal")?.Now ?? {};
  for (const method of Object.getOwnPropertyNames(now)) after(now, method, note);
  // Replace the class for good, because libraries compare it by identity.
  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    apply(original) {
      safely(note);
      return original();
    },
    construct(original, values, target) {
      if (values.length === 0) safely(note);
      return Reflect.construct(original, values, target === Date ? original : target);
    },
  });
  return (watches) => {
    const result = hasRead;
    [isWatching, hasRead] = [watches || (isWatching && !hasRead), false];
    return result;
  };
}

const exported = { watchTimeReads };
export type Exports = typeof exported;
module.exports = exported;
