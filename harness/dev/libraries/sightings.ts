/**
 * Extracts the results of one library's run: the symptoms in each situation, their steps, and the scenarios that ran.
 */

import { foundIn } from "../../model/judging/found.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { isConflict, isSuccess } from "../../model/run/responses.ts";
import { sameBody } from "../../model/target/operation.ts";
import { isInTable, situationOf } from "./situation-of.ts";
import { stepsOf } from "./steps.ts";
import type { Form, Situation, Symptom } from "./vocabulary.ts";

/** One occurrence of a symptom, such as a duplicate effect, for one idempotency key. */
export interface Sighting {
  readonly situation: Situation;
  readonly form?: Form;
  readonly symptom: Symptom;
  readonly scenario: string;
  readonly key: string;
  readonly steps: readonly string[];
}

/**
 * Counts the attempts with which one scenario tested one situation (table column). Keys that were sent only once are
 * excluded.
 */
export interface Played {
  readonly situation: Situation;
  readonly form?: Form;
  readonly scenario: string;
  readonly attempts: number;
  readonly isDecided: boolean;
}

const REFUSALS = ["refused-after-success", "refused-despite-effect", "effect-of-refused-request"];
const OF_HARM = {
  twice: "twice",
  lost: "lost",
  "wrong-answer": "wrong response",
  stuck: "stuck",
  "fails-for-good": "keeps failing",
} as const;

export function sightingsIn(judgement: Judgement, nameOf = symptomOf): readonly Sighting[] {
  const found = foundIn(judgement);
  return judgement.history.scenarios.filter(isInTable).flatMap((history) => {
    const harms = found.flatMap(({ scenario, violation }): readonly Sighting[] => {
      const named = nameOf(violation);
      if (scenario !== history.scenario.id || named === null) return [];
      const attempts = history.attempts.filter(({ attempt }) =>
        violation.key === null ? violation.attempts.includes(attempt.id) : attempt.key === violation.key,
      );
      const symptom = named === "keeps failing" && isMostlyInProgress(history, attempts) ? "stuck" : named;
      const steps = [...stepsOf(history, attempts, violation.attempts), `found: ${violation.actual}`];
      const situation = situationOf(history, attempts, symptom);
      return [{ situation, symptom, scenario, key: violation.key ?? "", steps }];
    });
    return [...harms, ...allowedReuses(history, harms)];
  });
}

/** Returns the symptoms found by the scenarios that the library table does not cover, keyed by scenario. */
export function outsideSymptomsIn(judgement: Judgement): ReadonlyMap<string, readonly Symptom[]> {
  const found = foundIn(judgement);
  const outside = judgement.history.scenarios.filter((history) => !isInTable(history));
  const symptomsOf = (id: string): readonly Symptom[] => [
    ...new Set(found.flatMap(({ scenario, violation }) => (scenario === id && symptomOf(violation)) || [])),
  ];
  const pairs = outside.map(({ scenario: { id } }) => [id, symptomsOf(id)] as const);
  return new Map(pairs.filter(([, symptoms]) => symptoms.length > 0));
}

export function playedIn({ scenarios }: Judgement): readonly Played[] {
  return scenarios.flatMap(({ history, result, abandoned }) => {
    if (!isInTable(history)) return [];
    const counts = new Map<Situation, number>();
    for (const attempts of repeatedKeys(history)) {
      const situation = situationOf(history, attempts);
      counts.set(situation, (counts.get(situation) ?? 0) + attempts.length);
    }
    const isDecided = result !== "inconclusive" && abandoned.length === 0;
    return [...counts].map(([situation, attempts]) => ({
      situation,
      scenario: history.scenario.id,
      attempts,
      isDecided,
    }));
  });
}

export function symptomOf({ harm, kind }: Violation): Symptom | null {
  if (harm === undefined) return null;
  if (harm === "wrong-answer" && kind === "foreign-response") return "leak";
  return harm === "wrong-answer" && REFUSALS.includes(kind) ? "refused" : OF_HARM[harm];
}

/**
 * Whether most attempts got an "in progress" response. For a key without a final response, the judge looks only at the
 * last retry, which may have hit a transient error.
 */
function isMostlyInProgress({ contract }: History, attempts: readonly Recorded[]): boolean {
  return attempts.filter((one) => isConflict(contract, one)).length > attempts.length / 2;
}

/**
 * Finds keys that were reused with another payload or user. A contract may allow the result, but the table still
 * reports it.
 */
function allowedReuses(history: History, harms: readonly Sighting[]): readonly Sighting[] {
  return repeatedKeys(history).flatMap((attempts): readonly Sighting[] => {
    const [first, second] = attempts;
    if (!first || !second || second.invokedAt < first.completedAt) return [];
    if (!isSuccess(history, first) || !isSuccess(history, second)) return [];
    const isReplay = sameBody(first.outcome.body, second.outcome.body);
    const situation = situationOf(history, attempts);
    const isOtherPayload = situation === "payload" && first.attempt.fingerprint !== second.attempt.fingerprint;
    const isLeak = situation === "user" && first.attempt.caller !== second.attempt.caller && isReplay;
    const key = first.attempt.key ?? "";
    if ((!isOtherPayload && !isLeak) || harms.some((one) => one.key === key)) return [];
    const symptom = isLeak ? "leak" : isReplay ? "replays" : "executes";
    const steps = [...stepsOf(history, [first, second], []), `found: ${isReplay ? "equal" : "different"} bodies`];
    return [{ situation, symptom, scenario: history.scenario.id, key, steps }];
  });
}

function repeatedKeys({ attempts }: History): readonly (readonly Recorded[])[] {
  const byKey = new Map<string, Recorded[]>();
  for (const one of attempts) {
    const { key } = one.attempt;
    if (key) byKey.set(key, [...(byKey.get(key) ?? []), one]);
  }
  return [...byKey.values()].filter(({ length }) => length > 1);
}
