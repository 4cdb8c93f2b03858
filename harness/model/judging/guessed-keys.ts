/**
 * The question about a provider whose mock dropped a repeated call only because Idemproof guessed that it honours
 * idempotency keys. If the real provider does not, that call takes effect twice.
 */

import { firstOfEach } from "../../core/grouped.ts";
import { newQuestions } from "../run/base-comparison.ts";
import type { Question } from "../run/footprint.ts";
import type { RunHistory } from "../run/history.ts";
import { type Route, siteOf } from "../run/outbound.ts";

/** `ignored` is the answer for a provider without keys, as the settings of its mock. */
export function guessedKeyQuestion(call: Route, ignored = "ignoresKeys: true"): Question {
  const { dependency } = call;
  return {
    name: keyQuestionName(dependency),
    isAboutProvider: true,
    harms: ["twice"],
    message: `the service repeats ${siteOf(call)} with the same key, and the mock drops that call on a guess. Does ${dependency} honour idempotency keys?`,
    choices: [
      { when: "if it honours them", line: confirmingLine(dependency) },
      { when: "if it ignores them", line: `dependencies: { ${dependency}: { ${ignored} } }` },
    ],
  };
}

/** All questions about the keys of one provider have this name, so that a run asks only once. */
export function keyQuestionName(dependency: string): string {
  return `the keys of ${dependency}`;
}

/** One question for each such provider in the scenarios of operations. A journey asks through its trials. */
export function guessedKeyQuestions({ run, scenarios }: Pick<RunHistory, "run" | "scenarios">): readonly Question[] {
  const readings = new Set(scenarios.flatMap(({ outbound }) => outbound ?? []));
  const dropped = [...readings].flatMap(({ calls }) => calls.filter(({ isDroppedOnGuess }) => isDroppedOnGuess));
  return firstOfEach(dropped, ({ dependency }) => dependency).map((call) =>
    // Without `atMostOnce`, the judge of operations lets a fault repeat a call that has no key.
    run?.dependencies?.[call.dependency]?.isRepeatOpen
      ? guessedKeyQuestion(call, "atMostOnce: true, ignoresKeys: true")
      : guessedKeyQuestion(call),
  );
}

/** These questions prevent a pass, regardless of `tables.undecided`. */
export function guessedKeyReasons(history: RunHistory): readonly string[] {
  return newQuestions(guessedKeyQuestions(history), history).map(
    ({ name }) => `a pass depends on a guess about ${name}: answer the question with one of its lines`,
  );
}

/** The same doubt in one sentence, for a load, whose report has no questions. */
export function guessedKeyGap(dependency: string): string {
  return `the mock of ${dependency} dropped a repeated call on a guess. If ${dependency} honours idempotency keys, add \`${confirmingLine(dependency)}\``;
}

function confirmingLine(dependency: string): string {
  return `dependencies.${dependency}.keyConfirmed: true`;
}
