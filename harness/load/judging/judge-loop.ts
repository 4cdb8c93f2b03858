/** The worker thread that judges a load. On the main thread, reading effects and judging would delay the requests. */

import { cpus, getPriority, setPriority } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import type { GroundTruthReading } from "../../model/run/event.ts";
import type { Micros } from "../../model/target/operation.ts";
import { noteTokenNews } from "../../model/target/tokens.ts";
import type { FromJudge, ToJudge } from "./judge-messages.ts";
import { type JudgeSettings, WindowJudge } from "./window-judge.ts";

/** During the traffic the judge pauses this many times as long as it has worked, to leave the machine to the target. */
const PAUSE_FACTOR = 4;
const PAUSE_MS = { least: 10_000, most: 30_000, afterTraffic: 1_000 };
const NICENESS = 5;
const SPARE = { lookMs: 500, cores: 0.2 };

// Lowers the priority only on Linux, where it applies to one thread. Elsewhere it would slow down the generator too.
const usualPriority = getPriority();
const isNice = process.platform === "linux" && usualPriority < NICENESS;
if (isNice) setPriority(NICENESS);

const tell = (message: FromJudge): void => parentPort?.postMessage(message);
const stop = new AbortController();
const judge = new WindowJudge(workerData as JudgeSettings, tell, stop.signal);
const closed: (readonly [window: number, at: Micros])[] = [];
const received: { firstMarker?: string; lastMarker?: string | null; listed?: GroundTruthReading } = {};
let wake = new AbortController();

parentPort?.on("message", receive);
try {
  await judge.open();
  tell({ type: "watching" });
  await Promise.race([work(), new Promise((resolve) => stop.signal.addEventListener("abort", resolve))]);
} catch (error) {
  if (!stop.signal.aborted) throw error;
} finally {
  await judge[Symbol.asyncDispose]();
}
// Exits explicitly, because an abandoned query may still be open.
process.exit();

function receive(message: ToJudge): void {
  if (message.type === "closed") return void closed.push([message.window, judge.now()]);
  if (message.type === "token") return void noteTokenNews(message);
  if (message.type === "begin") received.firstMarker = message.firstMarker;
  else if (message.type === "finish") Object.assign(received, message);
  else if (message.type === "stop") stop.abort();
  else {
    judge.ending = message;
    regainPriority();
  }
  wake.abort();
}

async function work(): Promise<void> {
  while (received.firstMarker === undefined) await pause(PAUSE_MS.most);
  await judge.begin(received.firstMarker);
  tell({ type: "ready" });
  for (let pauseMs = PAUSE_MS.least; ; ) {
    if (received.lastMarker === undefined)
      await (judge.ending === null ? giveWay(pauseMs) : pause(PAUSE_MS.afterTraffic));
    const { lastMarker, listed } = received;
    for (const [window, at] of closed.splice(0)) judge.add(window, at);
    if (lastMarker !== undefined) return tell({ type: "finished", findings: await judge.finish(lastMarker, listed) });
    const from = performance.now();
    await judge.catchUp();
    const reason = judge.reasonToStop;
    if (reason !== null) tell({ type: "overwhelmed", reason });
    pauseMs = Math.min(PAUSE_MS.most, Math.max(PAUSE_MS.least, PAUSE_FACTOR * (performance.now() - from)));
  }
}

/**
 * Pauses the judge. If it reads nothing from the service, the pause ends once CPU is idle, which leaves less to judge
 * after the traffic.
 */
async function giveWay(ms: number): Promise<void> {
  if (!judge.readsNothing) return pause(ms);
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  for (let left = ms; left > 0 && judge.ending === null && received.lastMarker === undefined; left -= SPARE.lookMs) {
    const before = idleMs();
    await pause(SPARE.lookMs);
    if (idleMs() - before >= SPARE.cores * SPARE.lookMs) return;
  }
}

/** A message from the generator can end the pause early. */
async function pause(ms: number): Promise<void> {
  stop.signal.throwIfAborted();
  tell({ type: "doing", activity: "waiting" });
  wake = new AbortController();
  await sleep(ms, undefined, { signal: wake.signal }).catch(() => undefined);
}

function regainPriority(): void {
  try {
    if (isNice) setPriority(usualPriority);
  } catch {
    // Ignores the error, because only a privileged user may raise a priority.
  }
}
