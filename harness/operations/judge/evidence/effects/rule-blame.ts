/**
 * Attributes each row that violates a rule to one scenario of its environment. It uses the ids in the row if possible,
 * and otherwise the time at which the row appeared.
 */
import { grouped } from "../../../../core/grouped.ts";
import { remembered } from "../../../../core/remembered.ts";
import type { History, OperationRecord } from "../../../../model/run/history.ts";
import type { RuleRow, RuleRows } from "../../../../model/run/owner-rules.ts";
import { type Mentions, mentionsIn, mentionsOf } from "./rule-mentions.ts";

export interface Blame {
  readonly rule: string;
  readonly scenario: string;
  readonly rows: readonly RuleRow[];
  readonly count: number;
  /**
   * How `marker` was chosen. `name`: the rows identify it. `time`: it is one of the markers sent before the rows
   * appeared. `none`: no marker was sent before.
   */
  readonly by: "name" | "time" | "none";
  readonly marker: string | null;
  /**
   * Only if `by` is `time`: the markers in this scenario that may have caused the rows. `others` lists the other
   * scenarios that may have.
   */
  readonly suspects: readonly string[];
  readonly others: readonly string[];
}

/**
 * Summarises all requests with one marker. They belong to one operation, or to one object of a group of related
 * messages.
 */
interface Subject {
  readonly scenario: string;
  readonly marker: string;
  readonly from: number;
  readonly until: number;
  readonly attempts: number;
  readonly mentions: Mentions;
}

const known = new WeakMap<readonly History[], readonly Blame[]>();

/** Attributes the violating rows of this scenario's whole environment. */
export function blamesIn({ environment, ruleReadings = [] }: History): readonly Blame[] {
  const rows = () => ruleReadings.flatMap(({ standing = [] }) => standing);
  return remembered(known, environment, () => blamesOf(environment, rows()));
}

function blamesOf(environment: readonly History[], standing: readonly RuleRows[]): readonly Blame[] {
  if (standing.length === 0) return [];
  const wanted = mentionsIn(standing);
  const subjects = environment
    .flatMap((history) => subjectsOf(history, wanted))
    .sort((one, other) => one.from - other.from);
  const first = environment.find(({ attemptCount }) => attemptCount > 0)?.scenario.id ?? "";
  const all = standing.flatMap((found) => blamesFor(found, subjects, first));
  // Prefers rows from a scenario to rows from the run's initial requests, which have no history to show the defect.
  return all.filter(({ rule, by }) => by !== "none" || !all.some((one) => one.rule === rule && one.by !== "none"));
}

function subjectsOf(history: History, wanted: Mentions): readonly Subject[] {
  return [...grouped<OperationRecord, string>(history.operations, ({ reference }) => reference)].map(
    ([marker, all]) => {
      const attempts = all.flatMap((one) => one.attempts);
      return {
        scenario: history.scenario.id,
        marker,
        from: Math.min(...all.map((one) => one.attempts[0]?.invokedAt ?? Infinity)),
        until: Math.max(...all.map(({ lastAt }) => lastAt)),
        attempts: attempts.length,
        mentions: mentionsOf(attempts, wanted),
      };
    },
  );
}

function blamesFor(found: RuleRows, subjects: readonly Subject[], first: string): readonly Blame[] {
  const { rule, table, rows, count, absentAt, seenAt } = found;
  const begun = subjects.filter(({ from }) => from <= seenAt);
  const active = begun.filter(({ until }) => until >= absentAt);
  // If no request was active then, the rows come from background work of any earlier request.
  const suspects = active.length > 0 ? active : begun;
  const blames = rows.map((row) => {
    const mentions = mentionsIn([{ table, rows: [row] }]);
    const named = namedBy(mentions, begun, active);
    const by = named ? "name" : suspects.length > 0 ? "time" : "none";
    return { row, by, subject: named ?? likeliest(suspects) } as const;
  });
  return [...grouped(blames, ({ by, subject }) => `${by} ${subject?.marker}`).values()].map((same, _, all): Blame => {
    const [{ by, subject }] = same;
    const scenario = subject?.scenario ?? first;
    const open = by === "time" ? suspects : [];
    return {
      rule,
      scenario,
      rows: same.map(({ row }) => row),
      count: all.length === 1 && by !== "name" ? count : same.length,
      by,
      marker: subject?.marker ?? null,
      suspects: open.flatMap((one) => (one.scenario === scenario ? one.marker : [])),
      others: [...new Set(open.map((one) => one.scenario))].filter((id) => id !== scenario),
    };
  });
}

/**
 * Finds the operation that is the only owner of an id in the row. If there are several, picks the latest, which
 * completed the violation. An idle operation counts only if the row has its marker or the id of its object.
 */
function namedBy(row: Mentions, begun: readonly Subject[], active: readonly Subject[]): Subject | undefined {
  const ownersBy = (kind: keyof Mentions, isAllowed: (one: Subject) => boolean): readonly Subject[] =>
    [...row[kind]].flatMap((word) => {
      const owners = begun.filter(({ mentions }) => mentions[kind].has(word));
      return owners.length === 1 ? owners.filter(isAllowed) : [];
    });
  const owners = [
    ...ownersBy("names", () => true),
    ...ownersBy("objects", () => true),
    ...ownersBy("longIds", (one) => active.length === 0 || active.includes(one)),
  ];
  return owners.toSorted((one, other) => one.until - other.until).at(-1);
}

/** Picks the best example: the operation with the most retries in the scenario that ran last. */
function likeliest(suspects: readonly Subject[]): Subject | undefined {
  const inOrder = suspects.toSorted((one, other) => one.until - other.until);
  const isLast = ({ scenario }: Subject): number => Number(scenario === inOrder.at(-1)?.scenario);
  return inOrder.toSorted((one, other) => isLast(one) - isLast(other) || one.attempts - other.attempts).at(-1);
}
