/**
 * Finds the service's source lines that a repeated request executes again.
 * The report shows them when it asks the user whether that is intended.
 */

import { routeAt } from "../../../../model/run/outbound.ts";
import type { RouteGroup } from "../../../../model/run/route-group.ts";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { Sent } from "../../../../service/trace/noted-texts.ts";
import { PlayLines } from "../../../../service/trace/play-lines.ts";
import { isSentAs, sharedSource } from "../../../../service/trace/with-lines.ts";
import { until } from "../../../../service/until.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { isWrong } from "../../../play/ending/ending.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { takeSteps } from "../../../play/steps/play-steps.ts";
import type { JourneyRoute } from "../../journey-route.ts";

const LOOK_EVERY_MS = 15;

/** Sends the request twice with source-line tracing, if the report will ask about its repeat. This run is not judged. */
export async function noteRepeatLines({ run, name, target, learnt, service, plays }: JourneyRoute): Promise<void> {
  if (run.facts.isAccepted) return;
  if (!run.facts.wasSafe && run.judge.ignoresMark(run.record())) await traceRepeat(run);
  const lines = PlayLines.of(service);
  const change = lines && run.judge.questionedChange(run.record());
  if (lines === undefined || change === undefined) return;
  const play = await plays.begin(sequenceTrial("clean", [name, name]));
  using _ = lines.during(markerOf(run));
  await takeSteps(play, 0);
  await target.waits.settle(learnt.quietMs);
  const isOver = (): boolean =>
    causesOf(change, lines.sentIn(markerOf(run))).length > 0 || target.waits.isSettled(learnt.quietMs, POLL_MS_MAX);
  await until(isOver, POLL_MS_MAX, LOOK_EVERY_MS);
  await target.jobs.untilDone();
}

/**
 * Sends the request and its repeat again, only to get a trace for the report.
 * The result is stored as a baseline and not as a trial, so it does not count in the scorecard.
 */
async function traceRepeat(run: RouteRun): Promise<void> {
  const twice = [run.name, run.name];
  const plan = sequenceTrial("repeat", twice, { expects: [twice] });
  const first = await run.player.play(plan, false);
  const second = first && !isWrong(first.review) ? await run.player.play(plan, true) : null;
  if (second === null || isWrong(second.review)) return;
  const record = second.play.record();
  const { responses, changes } = record.end;
  run.trials.push({ ...record, kind: "clean", end: { responses, changes, expects: [twice], isSecondPlay: true } });
}

export function withQuestionedLines(group: RouteGroup, { run, service }: JourneyRoute): RouteGroup {
  const sent = PlayLines.of(service)?.sentIn(markerOf(run)) ?? [];
  const change = sent.length > 0 ? run.judge.questionedChange(group) : undefined;
  const source = change ? sharedSource(causesOf(change, sent)) : [];
  return source.length > 0 ? { ...group, facts: { ...group.facts, source } } : group;
}

function markerOf({ name }: RouteRun): string {
  return `the repeat of ${name}`;
}

function causesOf({ kind, place }: StateChange, sent: readonly Sent[]): readonly Sent[] {
  return sent.filter((one) =>
    kind === "call" ? isSentAs(one, routeAt(place).route) : one.writes.includes(baseNameOf(place)),
  );
}
