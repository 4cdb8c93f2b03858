/**
 * Says in words how the steps of one request differ between the base and the branch. Two steps are alike if they have
 * the same verb and tables, so another list of columns is no difference.
 */
import { grouped } from "../../core/grouped.ts";
import type { PlainStep } from "../../model/run/plain-steps.ts";
import { ROW_LOCK, setClauseOf, takesLock, whereClauseOf } from "../../model/text/sql.ts";
import { fewNames } from "../../report/reporters/few-names.ts";

export interface StepDifferences {
  /** What the base does, and the branch does otherwise or not at all. The likeliest cause of a failure comes first. */
  readonly lost: string[];
  readonly added: string[];
}

type Steps = readonly PlainStep[];

/** The alike steps of both sides. */
interface Pair {
  readonly base: readonly [PlainStep, ...PlainStep[]];
  readonly branch: readonly [PlainStep, ...PlainStep[]];
}

const CONFLICT_CLAUSE = /\bon conflict\b|\bon duplicate key\b|\b(insert|or) ignore\b|\bor replace\b|(?<=^set .* )nx\b/;
const ISOLATION = /\b(serializable|repeatable read)\b|^begin (immediate|exclusive)\b/;
/** Matches each name that a `with` clause defines. */
const SUBQUERY_NAME = /\w+(?= as (?:not )?(?:materialized )?\()/g;
const COMPARED_COLUMN = /\b[a-z_]\w*(?=["`]? ?(?:[=<>]|!=| is | in ?\(| not in ?\(| between ))/g;
/** Captures the column of an assignment such as `stock = stock - $1`. */
const RELATIVE_ASSIGNMENT = /\b(\w+) ?= ?\(?(?:\w+\.)?\1 ?[-+]/g;

export function stepDifferences(base: Steps, branch: Steps): StepDifferences {
  const [before, after] = [base, branch].map((steps) => grouped(steps.filter(isWork), deedOf));
  const pairs = [...(before ?? [])].flatMap(([identity, own]): Pair[] => {
    const theirs = after?.get(identity);
    return theirs ? [{ base: own, branch: theirs }] : [];
  });
  const timely = pairs.filter((pair) => !pair.base[0].isLate && !pair.branch[0].isLate);
  const [removed, added] = [onlyIn(base, branch), onlyIn(branch, base)];
  const lost = [
    ...pairs.flatMap(lostGuards),
    ...lostIsolation(base, branch),
    ...splitTransactions(pairs),
    ...reordered(timely, base, branch),
    ...(removed.length > 0 ? [`the base ${fewNames(removed.map(deedOf))}, and this branch does not`] : []),
  ];
  return { lost, added: added.length > 0 ? [`only this branch ${fewNames(added.map(deedOf))}`] : [] };
}

function isWork(step: PlainStep): boolean {
  return step.kind !== "other" || isLock(step);
}

function isLock({ kind, text }: PlainStep): boolean {
  return kind !== "call" && (takesLock(text) || ROW_LOCK.test(text) || text.startsWith("lock "));
}

function isEffect({ kind }: PlainStep): boolean {
  return kind === "write" || kind === "call";
}

/** Such as `inserts into orders`. It is equal for alike steps. A read counts by its first table, whatever it joins. */
function deedOf(step: PlainStep): string {
  const { kind, text, places } = step;
  if (kind === "call") return `calls ${text}`;
  if (kind === "other") return `takes a lock (${/\w*lock\w*/.exec(text)?.[0]})`;
  if (kind === "read") return readsOf(step)[0] ?? "reads";
  const verb = /\b(insert|update|delete)\b/.exec(text)?.[1];
  const words = { insert: "inserts into", update: "updates", delete: "deletes from" }[verb ?? ""] ?? "writes";
  return `${words} ${places.join(" and ")}`;
}

function readsOf({ kind, text, places }: PlainStep): readonly string[] {
  const subqueries: readonly string[] = text.match(SUBQUERY_NAME) ?? [];
  return kind === "read" ? places.filter((one) => !subqueries.includes(one)).map((one) => `reads ${one}`) : [];
}

/** Locks come first, then effects, and then reads. */
function onlyIn(own: Steps, other: Steps): Steps {
  const known = new Set(other.filter(isWork).flatMap((step) => [deedOf(step), ...readsOf(step)]));
  const unknown = own.filter((step) => isWork(step) && !step.isLate && !known.has(deedOf(step)));
  const rankOf = (step: PlainStep): number => (isLock(step) ? 0 : isEffect(step) ? 1 : 2);
  return [...grouped(unknown, deedOf).values()].map(([first]) => first).sort((a, b) => rankOf(a) - rankOf(b));
}

function lostGuards({ base, branch }: Pair): readonly string[] {
  const kept = branch.flatMap(guardsOf);
  const lost = [...new Set(base.flatMap(guardsOf))].filter((guard) => !kept.includes(guard));
  return lost.length === 0 ? [] : [`the base ${deedOf(base[0])} with ${lost.join(" and ")}, and this branch without`];
}

function guardsOf(step: PlainStep): readonly string[] {
  const { kind, text, hasKey } = step;
  if (kind === "call") return hasKey ? ["an idempotency key"] : [];
  if (kind === "other") return [];
  const columns = whereClauseOf(text.replace(/ (returning|order by) .*/s, "")).match(COMPARED_COLUMN) ?? [];
  return [
    ...(isLock(step) ? ["a lock"] : []),
    ...(CONFLICT_CLAUSE.test(text) ? ["a conflict clause"] : []),
    ...columns.map((column) => `a condition on ${column}`),
    ...[...setClauseOf(text).matchAll(RELATIVE_ASSIGNMENT)].map(([, column]) => `arithmetic on ${column} in SQL`),
  ];
}

function lostIsolation(base: Steps, branch: Steps): readonly string[] {
  const [level, kept] = [base, branch].map((steps) =>
    steps.map(({ kind, text }) => kind === "other" && ISOLATION.exec(text)?.[0]).find(Boolean),
  );
  return level && !kept ? [`the base runs its transaction with \`${level}\`, and this branch without`] : [];
}

function splitTransactions(pairs: readonly Pair[]): readonly string[] {
  // The nth step of a kind belongs to the nth of the other side.
  const held = pairs
    .flatMap((pair) => {
      const [base = [], branch = []] = [pair.base, pair.branch].map((steps) =>
        steps.filter((step) => step.kind === "write" || isLock(step)),
      );
      return base.flatMap((step, at) => (branch[at] ? { step, later: branch[at].transaction } : []));
    })
    .sort((one, other) => Number(one.step.kind !== "write") - Number(other.step.kind !== "write"));
  return [...grouped(held, ({ step }) => step.transaction).values()].flatMap((all) => {
    const writes = all.filter(({ step }) => step.kind === "write");
    const commits = new Set(writes.map(({ later }) => later));
    const tables = [...new Set(writes.flatMap(({ step }) => step.places))];
    if (commits.size > 1) {
      const what = tables.length === 1 ? `its rows of ${tables[0]}` : listed(tables);
      const times = commits.size === 2 ? "twice" : `${commits.size} times`;
      return `the base writes ${what} in one transaction, and this branch commits ${times}`;
    }
    const isReleased = commits.size === 1 && all.some(({ later }) => !commits.has(later));
    return isReleased ? `the base holds its lock until it has written ${listed(tables)}, and this branch does not` : [];
  });
}

function listed(names: readonly string[]): string {
  return names.length === 2 ? names.join(" and ") : fewNames(names, 4).replace(/, (?!and )(?=[^,]*$)/, ", and ");
}

/** Names the first two steps that have changed places. A write counts at its commit, unless the other step is a lock. */
function reordered(pairs: readonly Pair[], base: Steps, branch: Steps): readonly string[] {
  const distance = (steps: Steps, one: PlainStep, other: PlainStep): number => {
    const isByCommit = isEffect(one) && isEffect(other);
    const at = (step: PlainStep): number =>
      isByCommit && step.kind === "write"
        ? steps.findLastIndex(({ transaction }) => transaction === step.transaction)
        : steps.indexOf(step);
    return at(other) - at(one);
  };
  const matters = (one: PlainStep, other: PlainStep): boolean =>
    isLock(one) || (isEffect(one) && isEffect(other)) || (one.kind === "read" && other.kind === "call");
  for (const first of pairs)
    for (const second of pairs) {
      const [one, other] = [first.base[0], second.base[0]];
      if (!matters(one, other) || distance(base, one, other) <= 0) continue;
      if (distance(branch, first.branch[0], second.branch[0]) >= 0) continue;
      return [`the base ${inTurn(one, other)} before it ${inTurn(other, one)}, and this branch afterwards`];
    }
  return [];
}

function inTurn(step: PlainStep, other: PlainStep): string {
  return step.kind === "write" && isEffect(other) ? `commits ${step.places.join(" and ")}` : deedOf(step);
}
