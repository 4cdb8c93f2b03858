/** Raises questions about unclear writes that would be harm if they were effects. */

import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import { harmsOf } from "../../../model/judging/harm.ts";
import type { Doubt } from "../../../model/judging/judgement.ts";
import { joinedQuestions, unclearPlaceReasons } from "../../../model/judging/questions.ts";
import { newQuestions } from "../../../model/run/base-comparison.ts";
import { type Question, WATCH_LOST } from "../../../model/run/footprint.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import { PROCESSOR } from "../../../model/run/outbound.ts";
import { keylessKindOf } from "../../../model/run/related.ts";
import { isUnderLoad } from "../../../model/run/shed-load.ts";
import { unreadWriteReasons } from "../../../model/run/watch-gaps.ts";
import { choicesFor, type TableRules } from "../../../model/run/writes.ts";
import type { Harm } from "../../../model/target/harm.ts";
import { blindReasons } from "./blindness.ts";
import { callQuestions } from "./call-questions.ts";
import { claimQuestions } from "./claim-questions.ts";
import { type Entry, ledgerOf } from "./ledger.ts";

const DEEDS: Readonly<Partial<Record<Harm, string>>> = { twice: "was written again in", lost: "lacks the write of" };

/** Also returns the harms that a table proves, so that questions about them can be dropped. */
export function doubtsIn(history: History): readonly Doubt[] {
  if (history.footprints === undefined) return [];
  return ledgerOf(history).flatMap((entry) =>
    harmsAt(entry, entry.harms.length > 0).map((one) => ({
      ...one,
      scenario: history.scenario.id,
      attempts: entry.use.attempts.length,
    })),
  );
}

/** Lists an operation's possible but unproved harms. Empty if it already has a proved harm. */
export function doubtsOf(entry: Entry): readonly Pick<Doubt, "tally" | "harm">[] {
  return entry.harms.length > 0 ? [] : harmsAt(entry, false);
}

function harmsAt(entry: Entry, isProof: boolean): readonly Pick<Doubt, "tally" | "harm">[] {
  return entry.tallies.flatMap((tally) => {
    if (tally.isProof !== isProof || (tally.source !== "table" && !tally.choices)) return [];
    const [harm] = harmsOf({ ...entry, tallies: [{ ...tally, isProof: true }] });
    return harm === undefined ? [] : { tally, harm };
  });
}

/** Merges the doubts of all scenarios with the questions from the samples, giving one question per table or column. */
export function withQuestions(history: RunHistory, doubts: readonly Doubt[]): RunHistory {
  const { watchedTables } = history;
  const rules = rulesIn(history);
  if (watchedTables === undefined || rules === undefined) return history;
  const isProved = (name: string, harm: Harm): boolean =>
    doubts.some((one) => one.tally.isProof && one.tally.site === name && one.harm === harm);
  const open = doubts.filter(({ tally }) => !tally.isProof);
  const found = [...grouped(open, ({ tally }) => tally.site)].map(([name, same]): Question => {
    const harms = same.map(({ harm }) => harm);
    const mayBeRare = same.some(({ harm, tally }) => harm === "lost" || tally.isOtherAmount);
    return {
      name,
      harms,
      message: messageOf(same),
      choices: same[0].tally.choices ?? choicesFor([name], rules, mayBeRare),
    };
  });
  const warnings = joinedQuestions([...found, ...watchedTables.warnings]).filter(
    ({ name, harms }) => !harms.every((harm) => isProved(name, harm)),
  );
  return {
    ...history,
    watchedTables: { ...watchedTables, warnings },
  };
}

function rulesIn({ tables, scenarios }: RunHistory): TableRules | undefined {
  const [reading] = tables?.values() ?? [];
  return (reading ?? scenarios.flatMap(({ related = [] }) => related)[0])?.rules;
}

function messageOf(doubts: readonly [Doubt, ...Doubt[]]): string {
  const { tally, harm, attempts, scenario } = doubts.find((one) => one.harm === "twice") ?? doubts[0];
  const count = doubts.filter((one) => one.harm === harm).length;
  const { what, found, expected, sent = counted(attempts, "attempt"), after = "one success" } = tally.amounts ?? {};
  const example = `${what} is ${found} after ${sent} in ${scenario}, and ${expected} after ${after}. Is that a bug?`;
  if (keylessKindOf(scenario)) return `${tally.site} differs in ${counted(count, "trial")}: ${example}`;
  const deed = tally.isOtherAmount ? "has another amount in" : DEEDS[harm];
  return `${tally.site} ${deed ?? "was written despite the refusal of"} ${counted(count, "operation")}: ${example}`;
}

/**
 * Lists the open questions and blind spots that prevent a pass. A pass needs an observed effect, unless the user chose
 * to judge only responses. With `tables.undecided: inconclusive`, it also needs an answer to each question.
 */
export function undecidedReasons(history: RunHistory): readonly string[] {
  const { run, scenarios, watchedTables } = history;
  if (scenarios.some(({ scenario }) => isUnderLoad(scenario))) return [];
  const { blindSpots = [], gaps = {} } = watchedTables ?? {};
  const warnings = newQuestions(watchedTables?.warnings ?? [], history);
  const unread = unreadWriteReasons(gaps, rulesIn(history)?.ignore ?? []);
  if (run?.undecided === undefined)
    return [...unread, ...(run?.needsEffects ? blindReasons(history) : blindSpots.filter((one) => one === WATCH_LOST))];
  return [
    ...unclearPlaceReasons(warnings.flatMap(({ name, isAboutProvider }) => (isAboutProvider ? [] : name))),
    // Skips questions about the processor, which no line of the target file can answer.
    ...newQuestions(callQuestions(history), history).flatMap(({ name, message }) =>
      name.endsWith(PROCESSOR) ? [] : message,
    ),
    ...newQuestions(claimQuestions(history), history).map(
      () => "Idemproof cannot tell whether blocked keys become free: answer the question with one of its lines",
    ),
    ...unread,
    ...blindReasons(history),
  ];
}
