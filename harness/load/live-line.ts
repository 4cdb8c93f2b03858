/** Once a second, shows the load's progress and checks that the target is still running. */

import type { Progress } from "../model/run/progress.ts";
import { endedProcessOf } from "../service/running-target.ts";
import type { Deadline, Phase } from "./deadline.ts";
import type { Measures } from "./metrics/load-metrics.ts";
import { countText, percentText, rateText, timeText } from "./report/load-words.ts";
import { closedSteps } from "./shapes/closed-steps.ts";
import type { PacedLoad } from "./shapes/running-load.ts";

const EVERY_MS = 1_000;

/** `onLost` receives a description of the process that exited. */
export function showLiveLine(
  load: PacedLoad,
  judge: Measures["judge"],
  progress: Progress,
  onLost: (what: string) => void,
): Disposable {
  const { stage, meter } = load;
  const plannedMs = plannedMsOf(load);
  let from = stage.now();
  const timer = setInterval(() => {
    const lost = endedProcessOf(stage.running);
    if (lost !== null) onLost(lost);
    const now = stage.now();
    const live = meter.takeLive();
    const perSecond = (count: number): string => rateText((count * 1_000_000) / (now - from));
    const step = meter.steps.at(-1);
    const { duplicated, hasViolations } = judge.progress;
    const seconds = Math.round((now - meter.began) / 1_000_000);
    const parts = [
      `${seconds} s${step?.kind === "rate" ? "" : ` ${step?.kind}`}`,
      `${perSecond(live.completed)} of ${perSecond(live.operations)} ${stage.target.file.journeys ? "journeys" : "operations"}/s`,
      `p99 ${live.requests === 0 ? "–" : timeText(live.latencyAt(99))}`,
      `errors ${percentText(live.errors / Math.max(1, live.requests))}`,
      ...(plannedMs === null ? [] : [`${Math.max(0, Math.round(plannedMs / 1000) - seconds)} s left`]),
      ...(duplicated > 0 ? [`DUPLICATES ${countText(duplicated)}`] : hasViolations ? ["VIOLATIONS"] : []),
    ];
    from = now;
    if (step !== undefined && now >= step.from) progress.step(parts.join("  "));
  }, EVERY_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

/** After the traffic, shows what the load waits for, and the maximum time left. */
export function showTimeLeft(progress: Progress, deadline: Deadline, phase: Phase, textOf: () => string): Disposable {
  const show = (): void => progress.step(`${textOf()} (at most ${Math.ceil(deadline.leftMs(phase) / 1000)} s more)`);
  const timer = setInterval(show, EVERY_MS);
  show();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

/** Returns null for a search, whose length is unknown. */
function plannedMsOf({ plan: { shape }, measured }: PacedLoad): number | null {
  if (shape.mode === "search") return null;
  const steps = shape.mode === "connections" ? closedSteps(shape.durationMs, measured.baseline !== null) : shape.stages;
  return steps.reduce((sum, { durationMs }) => sum + durationMs, 0);
}
