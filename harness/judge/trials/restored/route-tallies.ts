/** Gives the ledger what each trial on a checkpoint shows. */

import { grouped } from "../../../core/grouped.ts";
import type { Question } from "../../../model/run/footprint.ts";
import { routeAt } from "../../../model/run/outbound.ts";
import type { RestoredGroup, RestoredTrial } from "../../../model/run/related.ts";
import { type StateDifference, siteOfDifference, valueInWords } from "../../../model/run/state-changes.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { choicesFor, lineFor } from "../../../model/run/writes.ts";
import type { RouteAnswer } from "../../../model/target/journeys.ts";
import { WEIGHTS } from "../../ledger/harm.ts";
import { type Assessment, assess, isSurplus, levelOf, type WeighedDifference } from "./assessment.ts";

const known = new WeakMap<RestoredGroup, ReadonlyMap<RestoredTrial, Assessment>>();

/** Of all trials but the clean ones. */
export function assessmentsOf(group: RestoredGroup): ReadonlyMap<RestoredTrial, Assessment> {
  const entries = () =>
    group.trials.flatMap((trial) => {
      const found = trial.kind === "clean" ? undefined : assess(group, trial);
      return found ? [[trial, found] as const] : [];
    });
  const all = known.get(group) ?? new Map(entries());
  known.set(group, all);
  return all;
}

export function isWrong(assessment: Assessment): boolean {
  return ["question", "failure"].includes(levelOf(assessment));
}

/** By marker. A trial that looks wrong counts only in its second play, and only if no slow poll may still repair it. */
export function routeTallies(group: RestoredGroup): readonly (readonly [string, readonly Tally[]])[] {
  return [...assessmentsOf(group)]
    .filter(([{ end }, found]) => !isWrong(found) || (end.isSecondPlay && !end.slowPoll))
    .map(([trial, found]) => [trial.reference, talliesOf(group, trial, found)]);
}

export function routeLineOf({ restored: { journey, route } }: RestoredGroup, answer: RouteAnswer): string {
  const key = `journeys.${journey}.routes.${route}`;
  return `${/: |[^\w ./:-]/.test(key) ? JSON.stringify(key) : key}: ${answer}`;
}

export function choicesAt(group: RestoredGroup, difference: StateDifference): Question["choices"] {
  const { route, dependency } = routeAt(difference.change.place);
  if (difference.change.kind !== "call" || !dependency)
    return choicesFor([siteOfDifference(difference)], group.rules, difference.side === "missing");
  return [
    { when: "if it is an effect", line: lineFor("count", group.rules, difference.change.place) },
    { when: "if this call is no effect", line: `dependencies.${dependency}.safe: [${JSON.stringify(route)}]` },
    difference.side === "missing"
      ? { when: "if a fault may lose it", line: `dependencies.${dependency}.atMostOnce: true` }
      : { when: "if each request is a new one", line: routeLineOf(group, "allowed") },
  ];
}

function talliesOf(group: RestoredGroup, trial: RestoredTrial, found: Assessment): readonly Tally[] {
  const { response, differences, clean } = found;
  const weighty = differences.filter(({ level }) => level !== "note");
  const bySite = grouped(weighty, ({ difference, level }) => `${level} ${siteOfDifference(difference)}`);
  const ofState = [...bySite.values()].map(([first]) => tallyOf(group, trial, clean, first));
  const work = response?.level === "failure" ? response.work : "equal";
  return [...ofState, { source: "query", site: group.name, ...WEIGHTS[work], isProof: true, isMain: false }];
}

function tallyOf(group: RestoredGroup, trial: RestoredTrial, clean: RestoredTrial, weighed: WeighedDifference): Tally {
  const { difference, level } = weighed;
  // Beside a sequence that did nothing, what is there is a part of one execution.
  const isPart = trial.fault !== undefined && clean.sent.length === 0;
  return {
    source: difference.change.kind === "call" ? "call" : "table",
    site: siteOfDifference(difference),
    ...WEIGHTS[isSurplus(difference) && !isPart ? "surplus" : "lacking"],
    isProof: level === "failure",
    isMain: false,
    amounts: { ...amountsOf(difference, trial, clean), sent: trial.words, after: clean.words },
    choices: choicesAt(group, difference),
  };
}

export function amountsOf(difference: StateDifference, trial: RestoredTrial, clean: RestoredTrial) {
  if (difference.side === "other") {
    const { found, due } = difference;
    return { what: siteOfDifference(difference), found: valueInWords(found), expected: valueInWords(due) };
  }
  const { kind, place } = difference.change;
  const things = kind === "call" ? "calls to" : kind === "delete" ? "deleted rows in" : "new rows in";
  const countIn = ({ end }: RestoredTrial): string =>
    String(end.changes.filter((one) => one.place === place && one.kind === kind).length);
  return { what: `the number of ${things} ${place}`, found: countIn(trial), expected: countIn(clean) };
}
