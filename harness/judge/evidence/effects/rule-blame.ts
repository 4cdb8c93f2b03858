/**
 * Gives each row that breaks a rule to one scenario of its environment. What the row names decides first, and then
 * the time at which it turned up.
 */
import { grouped } from "../../../core/grouped.ts";
import type { History, OperationRecord } from "../../../model/run/history.ts";
import type { RuleRow, RuleRows } from "../../../model/run/owner-rules.ts";
import { type Mentions, mentionsIn, mentionsOf } from "./rule-mentions.ts";

export interface Blame {
  readonly rule: string;
  readonly scenario: string;
  readonly rows: readonly RuleRow[];
  readonly count: number;
  /** `name`: the rows name the marker. `time`: it is one of those that came before them. `none`: no marker did. */
  readonly by: "name" | "time" | "none";
  readonly marker: string | null;
  /** For `time`: the markers of the scenario that may have made the rows, and the other scenarios that may have. */
  readonly suspects: readonly string[];
  readonly others: readonly string[];
}

/** All requests with one marker: an operation, or the object of a group. */
interface Subject {
  readonly scenario: string;
  readonly marker: string;
  readonly from: number;
  readonly until: number;
  readonly attempts: number;
  readonly mentions: Mentions;
}

const known = new WeakMap<readonly History[], readonly Blame[]>();

/** For all scenarios of the environment of this one. */
export function blamesIn({ environment, ruleReadings = [] }: History): readonly Blame[] {
  const blames =
    known.get(environment) ??
    blamesOf(
      environment,
      ruleReadings.flatMap(({ standing = [] }) => standing),
    );
  known.set(environment, blames);
  return blames;
}

function blamesOf(environment: readonly History[], standing: readonly RuleRows[]): readonly Blame[] {
  if (standing.length === 0) return [];
  const wanted = mentionsIn(standing);
  const subjects = environment
    .flatMap((history) => subjectsOf(history, wanted))
    .sort((one, other) => one.from - other.from);
  const first = environment.find(({ attemptCount }) => attemptCount > 0)?.scenario.id ?? "";
  const all = standing.flatMap((found) => blamesFor(found, subjects, first));
  // The first requests of a run have no history. Rows that a scenario made show the same defect better.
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
  // Without a request in that time, late work of any earlier one made the rows.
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
 * The subject that alone has one of the row's names. Of several, the last one completed the violation. One that was idle
 * meanwhile counts only if the row has its marker, or the id of what its requests act on.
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

/** The best example is from the scenario that ran last, and has the most retries. */
function likeliest(suspects: readonly Subject[]): Subject | undefined {
  const inOrder = suspects.toSorted((one, other) => one.until - other.until);
  const isLast = ({ scenario }: Subject): number => Number(scenario === inOrder.at(-1)?.scenario);
  return inOrder.toSorted((one, other) => isLast(one) - isLast(other) || one.attempts - other.attempts).at(-1);
}
