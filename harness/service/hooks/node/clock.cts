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
const { noteScheduled, serveSchedule }: import("./scheduled-work.cts").Exports = require("./scheduled-work.cjs");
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
  readonly moved?: { readonly start: number; readonly ms: number };
}

/** These timers only close idle connections, or limit the wait for a reply. undici's handlers also retry. */
const OF_CONNECTIONS =
  /^node:internal\/deps\/undici\/|\/node_modules\/(pg-pool\/|undici\/(?!lib\/(handler|interceptor)\/))/;
/** Node.js sets timeouts on its own HTTP connections, to close them when they are idle. */
const OF_HTTP = /^node:(_http_|https?$)/;
const POLL_MS_MAX = 3_000;
const NEVER_MS = 3_600_000;
const FRAMES = 16;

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
    if (!callback && callers().some((one) => OF_HTTP.test(one.getFileName() ?? ""))) return;
    const key = Object.getOwnPropertySymbols(socket).find(({ description }) => description === "timeout");
    if (key) track(Reflect.get(socket, key));
  });
  watchDeadlines();
  listen(`${process.pid}.clock`, (socket) => {
    socket.on("data", (data) => safely(() => answer(JSON.parse(String(data)), (one) => socket.write(one))));
    socket.on("end", () => socket.end());
  });
  serveSchedule({
    pending: () => {
      const now = probe.refresh()._idleStart;
      return new Map(setTimers().map((timer) => [timer, leftMsOf(timer, now)]));
    },
    fire: (timer) => move(timer as Timer, 1),
  });
}

/** The deadline of a call outlives that call. It matters only if other code listens to the same signal. */
function watchDeadlines(): void {
  const deadlines = new WeakMap<object, { readonly twin: Timer; isShared: boolean }>();
  const share = (signal: unknown): void => {
    const deadline = deadlines.get(signal as object);
    if (deadline === undefined) return;
    deadline.isShared = true;
    pending.add(deadline.twin);
  };
  after(AbortSignal, "timeout", ([ms], signal) => {
    const twin = setUnseen(() => undefined, Number(ms)).unref() as Timer;
    deadlines.set(signal as object, { twin, isShared: false });
    track(twin);
  });
  after(AbortSignal, "any", ([signals]) => Array.isArray(signals) && signals.forEach(share));
  after(EventTarget.prototype, "addEventListener", (_given, _result, signal) => {
    if (deadlines.has(signal) && !callers().some((one) => OF_CONNECTIONS.test(one.getFileName() ?? ""))) share(signal);
  });
  after(globalThis, "fetch", ([, options]) => {
    const deadline = deadlines.get((options as { signal: object })?.signal);
    if (deadline?.isShared === false) pending.delete(deadline.twin);
  });
}

/** `callback` is given if the timer may start work of its own, as a deadline does not. */
function track(given: NodeJS.Timeout, callback?: unknown): void {
  if (timeReads === undefined) return;
  const timer = given as Timer;
  const stack = callers();
  const site = siteOf(stack, timer._idleTimeout);
  known.set(timer, { site });
  if (callback && site !== undefined) noteScheduled(timer, timer._idleTimeout, callback, stack);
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

/** The stack without this hook, and without the functions that only await it. */
function callers(): readonly NodeJS.CallSite[] {
  const isOfHook = (one: NodeJS.CallSite): boolean => one.getFileName()?.startsWith(__dirname) === true;
  const stack = callSites(FRAMES).filter((one) => !isOfHook(one) && !one.isAsync());
  return stack.slice(stack.findIndex((one) => one.getFileName()));
}

function siteOf(stack: readonly NodeJS.CallSite[], ms: number): string | undefined {
  const lines: string[] = [];
  let isFirst = true;
  for (const one of stack) {
    const file = one.getFileName();
    if (!file) continue;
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
    return { timer, own, isPoll: polls.has(own.site), leftMs: leftMsOf(timer, now) };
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
  if (hasSkipped) for (const { timer, leftMs } of ofPolls) move(timer, Math.max(1, leftMs - skipMs));
  const periodMs = least(ofPolls.map(({ timer }) => timer._idleTimeout));
  return { isBusy: false, timerMs, pollMs, periodMs, hasSkipped, hasReadTime, peers: [...work.peers] };
}

function leftMsOf(timer: Timer, now: number): number {
  const { moved } = known.get(timer) ?? {};
  return Math.max(0, timer._idleStart + (moved?.start === timer._idleStart ? moved.ms : timer._idleTimeout) - now);
}

/** Lets Node.js fire the timer after `ms`, in its own context. Later turns keep their interval. */
function move(timer: Timer, ms: number): void {
  const usualMs = timer._idleTimeout;
  timer._idleTimeout = ms;
  known.set(timer, { site: known.get(timer)?.site, moved: { start: timer.refresh()._idleStart, ms } });
  timer._idleTimeout = usualMs;
}

function setTimers(): readonly Timer[] {
  for (const timer of pending) if (timer._destroyed) pending.delete(timer);
  return [...pending];
}

const exported = { startClock, track, trackSleep };
export type Exports = typeof exported;
module.exports = exported;
