/** The thread that judges a load. Reading effects and judging take long enough to make the generator late. */
import { getPriority, setPriority } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import type { Micros } from "../../model/target/operation.ts";
import { noteTokenNews } from "../../model/target/tokens.ts";
import type { FromJudge, ToJudge } from "./judge-thread.ts";
import { type JudgeSettings, WindowJudge } from "./window-judge.ts";

/** The judge pauses this many times as long as it has worked, to leave the machine and the database to the target. */
const PAUSE_FACTOR = 4;
const PAUSE_MS = { least: 10_000, most: 30_000 };
const NICENESS = 5;

// On Linux a priority belongs to one thread. Elsewhere it would slow the generator down too.
if (process.platform === "linux" && getPriority() < NICENESS) setPriority(NICENESS);

const judge = new WindowJudge(workerData as JudgeSettings);
const closed: (readonly [window: number, at: Micros])[] = [];
let begin = (_firstMarker: string): void => undefined;
const firstMarker = new Promise<string>((resolve) => {
  begin = resolve;
});
const wake = new AbortController();
const tell = (message: FromJudge): void => parentPort?.postMessage(message);
const end = new Promise<Extract<ToJudge, { type: "finish" }>>((resolve) => {
  parentPort?.on("message", (message: ToJudge) => {
    if (message.type === "closed") closed.push([message.window, judge.now()]);
    else if (message.type === "begin") begin(message.firstMarker);
    else if (message.type === "token") noteTokenNews(message);
    else {
      wake.abort();
      resolve(message);
    }
  });
});

await judge.open();
tell({ type: "watching" });
await judge.begin(await firstMarker);
tell({ type: "ready" });
for (let pauseMs = PAUSE_MS.least; ; ) {
  await sleep(pauseMs, undefined, { signal: wake.signal }).catch(() => undefined);
  const isLast = wake.signal.aborted;
  for (const [window, at] of closed.splice(0)) await judge.add(window, at);
  if (isLast) break;
  const from = performance.now();
  await judge.catchUp();
  const { duplicated, violations } = judge.findings;
  // A missing effect may still come.
  const hasViolations = violations.some(({ harm }) => harm !== "lost");
  tell({ type: "progress", duplicated, hasViolations, reasonToStop: judge.reasonToStop });
  pauseMs = Math.min(PAUSE_MS.most, Math.max(PAUSE_MS.least, PAUSE_FACTOR * (performance.now() - from)));
}
const { lastMarker, isHurried } = await end;
const findings = await judge.finish(lastMarker, isHurried);
await judge[Symbol.asyncDispose]();
tell({ type: "finished", findings });
