/**
 * Tells Idemproof which timers this process has set, so that a trial can wait for the retry that it has caused.
 * `../scheduled-timers.ts` describes the protocol.
 */
const { createHash }: typeof import("node:crypto") = require("node:crypto");
const fs: typeof import("node:fs") = require("node:fs");
const { setTimeout: setUnseen }: typeof import("node:timers") = require("node:timers");
const { listen }: import("./job-list.cts").Exports = require("./job-list.cjs");
const { safely }: import("./patch.cts").Exports = require("./patch.cjs");
const { inProject, settings }: import("./project-lines.cts").Exports = require("./project-lines.cjs");

type Question = import("../scheduled-timers.ts", { with: { "resolution-mode": "import" }}).Question;
type Schedule = import("../scheduled-timers.ts", { with: { "resolution-mode": "import" }}).Schedule;

/** The clock's view of the timers. */
interface Clock {
  /** The timers that are set now, each with the time until it fires. */
  pending(): ReadonlyMap<NodeJS.Timeout, number>;
  fire(timer: NodeJS.Timeout): void;
}

/** The timers of these libraries keep connections, or follow a calendar. */
const NO_RETRIES =
  /\/node_modules\/(pg(-pool)?|postgres|mysql2|ioredis|@redis|tarn|sequelize-pool|generic-pool|[^/]*cron[^/]*|node-schedule)\//;
/** A `sleep` helper takes up to two lines. The others tell its callers apart. */
const SLEEP_LINES = 4;
/** Limits the memory for a service that Idemproof never asks, as in a load test. */
const SITES_MAX = 10_000;

const timers = new WeakMap<
  object,
  Omit<Schedule["pending"][number], "leftMs" | "isNew"> & { readonly round: number }
>();
const digests = new Map<string, string>();
/** The longest delay of each site since the round began. */
let sites = new Map<string, number>();
let round = 0;
let lastId = 0;

function serveSchedule(clock: Clock): void {
  listen(`${process.pid}.schedule`, (socket) => {
    socket.once("data", (data) => safely(() => answer(clock, JSON.parse(String(data)), (one) => socket.end(one))));
  });
  fs.writeFileSync(`${settings.timers}/${process.pid}.shown`, "");
}

/** `stack` begins with the caller of `setTimeout` or `setInterval`. */
function noteScheduled(timer: object, ms: number, callback: unknown, stack: readonly NodeJS.CallSite[]): void {
  const frames = stack.filter((one) => /^(?!node:)./.test(one.getFileName() ?? ""));
  if (frames[0] === undefined || NO_RETRIES.test(frames[0].getFileName() ?? "")) return;
  const own = frames.filter((one, at) => at === 0 || inProject(one.getFileName() ?? "") !== undefined);
  const lines = [...new Set(own.map(lineOf))].slice(0, SLEEP_LINES);
  const source = String(callback);
  const isSleep = source.includes("[native code]") || stack[1]?.getFunctionName() === "Promise";
  // A named function is the work itself. A loop may set it on one line at its start, and on another after each turn.
  const isWork = !isSleep && (callback as { name?: string }).name !== "";
  const site = isWork ? digestOf(source) : lines.map((line) => `${line}\n`).join("");
  const alias = `${digestOf(isSleep ? site : source)} ${ms}`;
  for (const one of [site, alias])
    if (sites.size < SITES_MAX || sites.has(one)) sites.set(one, Math.max(ms, sites.get(one) ?? 0));
  lastId += 1;
  timers.set(timer, { id: lastId, site, alias, line: lines[0] ?? "", ms, canFire: true, round });
}

function lineOf(frame: NodeJS.CallSite): string {
  const file = frame.getFileName() ?? "";
  return `${inProject(file) ?? file.replace(/.*\/(?=node_modules\/)/, "")}:${frame.getLineNumber()}`;
}

function digestOf(source: string): string {
  const digest = digests.get(source) ?? createHash("sha256").update(source).digest("base64url");
  if (digests.size < SITES_MAX) digests.set(source, digest);
  return digest;
}

function answer(clock: Clock, { fires, endsRound }: Question, reply: (text: string) => void): void {
  const all = [...clock.pending()].flatMap(([timer, leftMs]) => {
    const own = timers.get(timer);
    return own ? { timer, shown: { ...own, leftMs, isNew: own.round === round } } : [];
  });
  const text = JSON.stringify({ pending: all.map(({ shown }) => shown), sites: [...sites] } satisfies Schedule);
  if (endsRound) [round, sites] = [round + 1, new Map()];
  const due = all.find(({ shown }) => shown.id === fires);
  if (due === undefined) reply(text);
  else {
    clock.fire(due.timer);
    // Timers fire in the order of their times, so this reply follows the callback.
    setUnseen(reply, 2, text);
  }
}

const exported = { serveSchedule, noteScheduled };
export type Exports = typeof exported;
module.exports = exported;
