/**
 * Tells Idemproof for how long this process has nothing to do, and brings its polling timers forward.
 * `../clock-sockets.ts` describes the protocol.
 */
const { Socket }: typeof import("node:net") = require("node:net");
const { setTimeout: setUnseen }: typeof import("node:timers") = require("node:timers");
const { isMainThread }: typeof import("node:worker_threads") = require("node:worker_threads");
const { listen }: import("./job-list.cts").Exports = require("./job-list.cjs");
const { callSites }: import("./origins.cts").Exports = require("./origins.cjs");
const { after, safely }: import("./patch.cts").Exports = require("./patch.cjs");
const work: import("./pending-work.cts").Exports = require("./pending-work.cjs");
const { watchTimeReads }: import("./time-reads.cts").Exports = require("./time-reads.cjs");

type Question = import("../clock-sockets.ts", { with: { "resolution-mode": "import" }}).Question;
type Answer = import("../clock-sockets.ts", { with: { "resolution-mode": "import" }}).Answer;
/** The fields of Node.js 20 to 24. Without them, the process never counts as idle. */
type Timer = NodeJS.Timeout & {
  _idleStart: number;
  _idleTimeout: number;
  _destroyed: boolean;
  _onTimeout(...values: unknown[]): void;
};

interface Known {
  /** The lines that set the timer, and its delay. Undefined for a timer that starts no work. */
  readonly site: string | undefined;
  /** Set while the timer is brought forward. */
  moved?: { readonly start: number; readonly ms: number };
}

/** These timers only close idle connections, or limit the wait for a reply. */
const OF_CONNECTIONS = /^node:internal\/deps\/undici\/|\/node_modules\/(pg-pool|undici)\//;
const POLL_MS_MAX = 3_000;
const NEVER_MS = 3_600_000;
const FRAMES = 14;

const known = new WeakMap<object, Known>();
const pending = new Set<Timer>();
/** A timer's start is the only way to read the clock that timers use. */
const probe = setUnseen(() => undefined, NEVER_MS).unref() as Timer;
/** For each site, until the idle service has been watched: the turns of its timers, and how many have sent something. */
const turns = new Map<string, { all: number; sent: number }>();
let turn: { sent: number } | undefined;
let isLearning = true;
let polls: ReadonlySet<string> = new Set();
let pruneAt = 0;
/** The timers of `timers/promises` that keep the process alive. Each has a twin in `pending`. */
let sleeps = 0;
let timeReads: ReturnType<typeof watchTimeReads> | undefined;

function startClock(): void {
  if (!isMainThread) return;
  timeReads = watchTimeReads();
  work.watchWork(() => {
    if (turn) turn.sent += 1;
    turn = undefined;
  });
  after(
    Object.getPrototypeOf(probe),
    "refresh",
    (_, timer) => known.has(timer as Timer) && pending.add(timer as Timer),
  );
  after(Socket.prototype, "setTimeout", ([, callback], _, socket) => {
    const key = callback && Object.getOwnPropertySymbols(socket).find(({ description }) => description === "timeout");
    if (key) track(Reflect.get(socket, key as symbol));
  });
  const deadlines = new WeakMap<object, NodeJS.Timeout>();
  after(AbortSignal, "timeout", ([ms], signal) => {
    const twin = setUnseen(() => undefined, Number(ms)).unref();
    deadlines.set(signal as object, twin);
    track(twin);
  });
  // The deadline of a call outlives that call, which shows in its connection.
  after(globalThis, "fetch", ([, options]) => clearTimeout(deadlines.get((options as { signal: object })?.signal)));
  listen(`${process.pid}.clock`, (socket) => {
    socket.on("data", (data) => safely(() => answer(JSON.parse(String(data)), (one) => socket.write(one))));
    socket.on("end", () => socket.end());
  });
}

function track(given: NodeJS.Timeout): void {
  if (timeReads === undefined) return;
  const timer = given as Timer;
  const site = siteOf(timer._idleTimeout);
  known.set(timer, { site });
  if (pending.add(timer).size > pruneAt) pruneAt = 2 * setTimers().length + 100;
  if (site === undefined || timer._idleTimeout > POLL_MS_MAX) return;
  const run = timer._onTimeout;
  timer._onTimeout = function (...values) {
    if (isLearning) noteTurn(site);
    run.apply(this, values);
  };
}

function trackSleep(sleep: Promise<unknown>): void {
  sleeps += 1;
  const end = () => (sleeps -= 1);
  sleep.then(end, end);
}

function siteOf(ms: number): string | undefined {
  const lines: string[] = [];
  let isFirst = true;
  for (const one of callSites(FRAMES)) {
    const file = one.getFileName();
    if (!file || file.startsWith(__dirname) || one.isAsync()) continue;
    if (isFirst && OF_CONNECTIONS.test(file)) return undefined;
    isFirst = false;
    // Name the caller too, because several loops may share a `sleep` helper.
    if (!file.startsWith("node:") && lines.push(`${file}:${one.getLineNumber()}`) === 2) break;
  }
  return `${lines} ${ms}`;
}

function noteTurn(site: string): void {
  const own = turns.get(site) ?? { all: 0, sent: 0 };
  turns.set(site, own);
  own.all += 1;
  turn = own;
  setImmediate(() => (turn = undefined));
}

function answer(question: Question, reply: (text: string) => void): void {
  isLearning = question.learns === true;
  if (question.polls) polls = new Set(question.polls);
  const recurring = [...turns].flatMap(([site, { all, sent }]) => (sent > 1 && 2 * sent > all ? site : []));
  // Look at the threads first. The result of one that has just ended then arrives within two turns of the event loop.
  const wasComputing = work.hasRunningThread();
  const look = (): Answer => {
    const timers = setTimers();
    const knownTimers = sleeps + timers.filter((one) => one.hasRef()).length;
    const isBusy = work.hasWork(knownTimers) || wasComputing || work.hasRunningThread();
    return isBusy ? { isBusy } : whileIdle(timers, question);
  };
  const send = () => reply(JSON.stringify({ ...(safely(look) ?? { isBusy: true }), ...(isLearning && { recurring }) }));
  setImmediate(() => setImmediate(send));
}

function whileIdle(timers: readonly Timer[], { skipMs = 0 }: Question): Answer {
  const now = probe.refresh()._idleStart;
  const all = timers.flatMap((timer) => {
    const own = known.get(timer);
    if (own?.site === undefined) return [];
    const ms = own.moved?.start === timer._idleStart ? own.moved.ms : timer._idleTimeout;
    return { timer, own, isPoll: polls.has(own.site), leftMs: Math.max(0, timer._idleStart + ms - now) };
  });
  const least = (values: readonly number[]): number => values.reduce((one, other) => Math.min(one, other), NEVER_MS);
  const ofPolls = all.filter(({ isPoll }) => isPoll);
  const timerMs = least(all.flatMap(({ isPoll, leftMs }) => (isPoll ? [] : leftMs)));
  const pollMs = least(ofPolls.map(({ leftMs }) => leftMs));
  const isFiring = ofPolls.some(({ timer, own }) => own.moved?.start === timer._idleStart && own.moved.ms === 1);
  if (isFiring || Number.isNaN(timerMs + pollMs)) return { isBusy: true };
  // A poll never overtakes another timer, which may belong to its previous turn.
  const hasSkipped = skipMs > 0 && ofPolls.every(({ leftMs }) => Math.min(leftMs, skipMs) <= timerMs);
  const hasReadTime = timeReads?.(hasSkipped) ?? true;
  if (hasSkipped) for (const { timer, own, leftMs } of ofPolls) move(timer, own, Math.max(1, leftMs - skipMs));
  const periodMs = least(ofPolls.map(({ timer }) => timer._idleTimeout));
  return { isBusy: false, timerMs, pollMs, periodMs, hasSkipped, hasReadTime, peers: [...work.peers] };
}

/** Lets Node.js fire the timer after `ms`, in its own context. Later turns keep their interval. */
function move(timer: Timer, own: Known, ms: number): void {
  const usualMs = timer._idleTimeout;
  timer._idleTimeout = ms;
  own.moved = { start: timer.refresh()._idleStart, ms };
  timer._idleTimeout = usualMs;
}

function setTimers(): readonly Timer[] {
  for (const timer of pending) if (timer._destroyed) pending.delete(timer);
  return [...pending];
}

const exported = { startClock, track, trackSleep };
export type Exports = typeof exported;
module.exports = exported;
