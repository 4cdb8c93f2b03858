/** Raises questions about unclear writes that would be harm if they were effects. */

import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import { harmsOf } from "../../../model/judging/harm.ts";
import { newQuestions } from "../../../model/run/base-comparison.ts";
import { type Question, WATCH_LOST } from "../../../model/run/footprint.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import { PROCESSOR, routeAt } from "../../../model/run/outbound.ts";
import { isMail, placeInWords } from "../../../model/run/plain-places.ts";
import { GROUP_SCENARIOS, keylessKindOf } from "../../../model/run/related.ts";
import { routeGroupsIn } from "../../../model/run/route-group.ts";
import { isUnderLoad } from "../../../model/run/shed-load.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { unreadWriteReasons, unwatchedStoreReason } from "../../../model/run/watch-gaps.ts";
import { choicesFor, type TableRules } from "../../../model/run/writes.ts";
import { HARM_IDS, type Harm } from "../../../model/target/harm.ts";
import { isKeyless } from "../../../model/target/related.ts";
import { journeyJudgeOf } from "../journey-judge.ts";
import { callQuestions } from "./call-questions.ts";
import { claimQuestions } from "./claim-questions.ts";
import { type Entry, ledgerOf } from "./ledger.ts";

export interface Doubt {
  readonly tally: Tally;
  readonly harm: Harm;
  readonly scenario: string;
  readonly attempts: number;
}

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

export function joinedQuestions(questions: readonly Question[]): readonly Question[] {
  return [...grouped(questions, ({ name }) => name).values()].map((same) => ({
    ...same[0],
    choices: same.reduce((most, { choices }) => (choices.length > most.length ? choices : most), same[0].choices),
    harms: HARM_IDS.filter((harm) => same.some(({ harms }) => harms.includes(harm))),
  }));
}

function messageOf(doubts: readonly [Doubt, ...Doubt[]]): string {
  const { tally, harm, attempts, scenario } = doubts.find((one) => one.harm === "twice") ?? doubts[0];
  const count = doubts.filter((one) => one.harm === harm).length;
  const { what, found, expected, sent = counted(attempts, "attempt"), after = "one success" } = tally.amounts ?? {};
  if (scenario.split("/").at(-1) === GROUP_SCENARIOS.journey)
    return `after ${sent}, ${what} is ${found}. After ${after} it is ${expected}`;
  const example = `${what} is ${found} after ${sent} in ${scenario}, and ${expected} after ${after}`;
  if (keylessKindOf(scenario)) return `${tally.site} differs in ${counted(count, "trial")}: ${example}`;
  const deed = tally.isOtherAmount ? "has another amount in" : DEEDS[harm];
  return `${tally.site} ${deed ?? "was written despite the refusal of"} ${counted(count, "operation")}: ${example}`;
}

/**
 * Lists the open questions and blind spots that prevent a pass. With `tables.undecided: inconclusive`, a pass needs an
 * observed effect and no open question.
 */
export function undecidedReasons(history: RunHistory): readonly string[] {
  const { run, scenarios, watchedTables } = history;
  if (scenarios.some(({ scenario }) => isUnderLoad(scenario))) return [];
  const { blindSpots = [], footprints = [], gaps = {} } = watchedTables ?? {};
  const warnings = newQuestions(watchedTables?.warnings ?? [], history);
  const unread = unreadWriteReasons(gaps, rulesIn(history)?.ignore ?? []);
  const groups = routeGroupsIn(scenarios);
  const journeys = journeyJudgeOf(scenarios);
  const ofRepeats = groups.flatMap((group) => journeys?.repeatQuestions(group) ?? []);
  const routes = [...new Set(newQuestions(ofRepeats, history).map(({ name }) => name))];
  // Questions about repeats need an answer, regardless of `tables.undecided`.
  const ofRoutes =
    routes.length > 0 ? [`a repeat runs again on ${routes.join(", ")}: answer \`once\` or \`allowed\``] : [];
  const names = warnings.flatMap(({ name, isAboutProvider }) => (isAboutProvider || routes.includes(name) ? [] : name));
  const isRoute = (name: string): boolean => groups.some(({ facts }) => facts.route === name);
  const [ofFailures, places] = [names.filter(isRoute).join(", "), names.filter((one) => !isRoute(one))];
  const others = places.filter((place) => !isMail(place));
  const steps = others.every((place) => routeAt(place).dependency !== "") ? "calls" : "writes";
  const subjects = [
    ...(others.length > 0 ? [`${steps} to ${others.join(", ")}`] : []),
    ...places.filter(isMail).map(placeInWords),
  ];
  const ofTables = [
    places.length > 0 && `Idemproof cannot tell whether ${subjects.join(" and ")} are effects`,
    ofFailures && `Idemproof cannot tell whether what it found on ${ofFailures} is a defect`,
  ].flatMap((text) => (text ? `${text}: answer each question with one of its lines` : []));
  if (run?.undecided === undefined) {
    // A journey's questions prevent a pass by default. Otherwise a table's name could turn a failure into exit code 0.
    const isAsked = groups.some(({ facts }) => !facts.acceptsQuestions);
    return [...ofRoutes, ...(isAsked ? ofTables : []), ...unread, ...blindSpots.filter((one) => one === WATCH_LOST)];
  }
  const hasQuery = run.books.effects || run.books.totals;
  const hasCalls = Object.values(run.endpoints).every(({ isDownstream, mainCall }) => isDownstream || mainCall);
  // A run that ended early may not have read its tables. The early end is already reported as the reason.
  const hasEndedEarly = run.groupKinds?.every(isKeyless) ? history.ending !== "done" : history.ending === "interrupted";
  const isBlind = !hasEndedEarly && footprints.length === 0 && blindSpots.length === 0 && !hasQuery && !hasCalls;
  const store = unwatchedStoreReason(gaps);
  const advice = store
    ? `, and ${store}`
    : ": let Idemproof start the database, name it in `tables.on`, or add `effects`";
  return [
    ...ofRoutes,
    ...ofTables,
    // Skips questions about the processor, which no line of the target file can answer.
    ...newQuestions(callQuestions(history), history).flatMap(({ name, message }) =>
      name.endsWith(PROCESSOR) ? [] : message,
    ),
    ...newQuestions(claimQuestions(history), history).map(
      () => "Idemproof cannot tell whether blocked keys become free: answer the question with one of its lines",
    ),
    ...unread,
    ...blindSpots,
    ...(isBlind ? [`the run watched no effect${advice}`] : []),
  ];
}
