/** Sends a request again right after its response. */

import { saySame } from "../../../../model/run/response-values.ts";
import type { StateDifference } from "../../../../model/run/state-changes.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { RepeatEffect } from "../../../../model/target/journeys.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import type { Baseline } from "../../../play/baselines/baselines.ts";
import { callCountOf } from "../../../play/baselines/baselines.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { checkHiddenRecords } from "./hidden-records.ts";
import { findReplayedCopies } from "./replayed-copies.ts";
import { noteUnseenEffects } from "./unseen-effects.ts";

const REPEATS_AFTER_SURPLUS = 6;

/**
 * Sends the request twice, and records whether the second one is replayed, is refused, changes nothing, or executes
 * again.
 */
export async function learnRepeat(route: JourneyRoute): Promise<void> {
  const { run, name, baselines, learnt, comparison, requests } = route;
  await baselines.of([]);
  const [once, twice] = [await baselines.of([name]), await baselines.of([name, name])];
  await checkHiddenRecords(route);
  await findReplayedCopies(route);
  await noteUnseenEffects(route, once, twice);
  learnt.results.learnFromRepeat(twice.play.outcomes, run.judge.sideTablesOf(run.record()));
  const added = comparison.differences(twice.trial.end.changes, once.trial.end.changes).map(({ change }) => change);
  if (added.every(({ kind }) => kind === "call")) await run.probeCalls(added.map(({ place }) => place));
  const effect = effectOf(route, await withLateStates(route, once, twice));
  const [firstStatus = 0, status = 0] = twice.trial.end.responses.map((one) => one.status);
  run.facts.repeat = { effect, status, firstStatus };
  const again = comparison.differences(twice.trial.end.changes, once.trial.end.changes);
  const isReplayed = callCountOf(twice) > callCountOf(once) && !again.some(({ change }) => change.kind === "call");
  const hasAmount = again.some(({ change }) => Object.values(change.cells).some(isNumeric));
  // The repeat called the provider again, and the provider recognised the duplicate, so money moved only once.
  // If the service still stores the amount twice, that is always wrong. So require this route to be idempotent.
  const booksReplayAgain = effect === "runs-again" && isReplayed && hasAmount;
  if (booksReplayAgain && !requests.main.onceBy && !run.facts.answer)
    requests.set(name, { ...requests.main, onceBy: "provider" });
}

/**
 * Sends the request twice again, with a longer wait, if the results `once` and `twice` differ only in text values such
 * as a status. The difference may come from a background job that had not yet set the final status.
 */
async function withLateStates(route: JourneyRoute, once: Baseline, twice: Baseline): Promise<Baseline> {
  const differences = route.comparison.differences(twice.trial.end.changes, once.trial.end.changes);
  const isWord = (one: StateDifference): boolean => one.side === "other" && !/\d/.test(`${one.actual}${one.expected}`);
  const mayLag = differences.length > 0 && differences.every(isWord) && once.points.some(({ at }) => at.isLate);
  return mayLag ? route.baselines.of([route.name, route.name], {}, { isPatient: true, waitsMs: POLL_MS_MAX }) : twice;
}

export async function tryRepeat({ run, requests }: JourneyRoute): Promise<void> {
  const { name, facts } = run;
  if (facts.repeat?.effect === "runs-again" && !requests.named(name).onceBy && !facts.wasSafe) return;
  // If the service has executed the retry as a new request in the baseline, run this trial several times.
  // One pass would not be enough, because the defect may be intermittent.
  for (let left = facts.repeat?.effect === "runs-again" ? REPEATS_AFTER_SURPLUS : 1; left > 0; left -= 1) {
    const played = await run.try(sequenceTrial("repeat", [name, name], { expects: [[name]] }));
    if (played?.review.level !== "right") return;
  }
}

function effectOf({ run, baselines, requests }: JourneyRoute, { play, trial }: Baseline): RepeatEffect {
  if (trial.end.responses[1]?.reading !== "success") return "refused";
  const [first, second] = play.outcomes;
  const isSame = first?.kind === "responded" && second?.kind === "responded" && saySame(first.body, second.body);
  // The judge ignores sessions and logs, so it would miss a second execution of a login, which writes nothing else.
  // So also count the repeat as executed if it doubles the number of writes.
  const limiters = run.facts.evidence?.rateLimiters ?? [];
  const [once = 0, twice = 0] = [baselines.trials[0], trial].map(
    (one) => one?.end.changes.filter(({ place }) => !limiters.includes(place)).length,
  );
  const isDoubled = !requests.main.onceBy && twice >= 2 * once;
  if (isDoubled || run.judge.runsAgain(run.record(), trial)) return "runs-again";
  return isSame && requests.main.key !== undefined ? "same-response" : "changes-nothing";
}
