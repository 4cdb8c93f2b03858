/** Which statements a reader of a long trace can skip. Requests, responses, calls, faults, and remarks always stay. */
import { type Deed, type Entry, isChange, isStatement, type Subject } from "./timeline.ts";

/** About one screen of a terminal. */
const ROWS_MAX = 40;

export function foldedIn(entries: readonly Entry[], subjects: ReadonlySet<Subject>): ReadonlySet<Entry> {
  const isVital = ({ step }: Deed): boolean =>
    subjects.has(step) || step.type !== "statement" || step.hasFailed === true;
  const hasKey = keyLayerIn(entries);
  // From the most generous to the strictest.
  const rules: readonly ((deed: Deed) => boolean)[] = [
    () => true,
    (deed) => isVital(deed) || hasKey(deed) || isChange(deed) || (isStatement(deed) && deed.step.kind === "write"),
    (deed) => isVital(deed) || hasKey(deed) || (isChange(deed) && deed.step.names.length > 0),
    (deed) => isVital(deed) || hasKey(deed),
  ];
  const foldings = rules.map((isKept) => foldedBy(entries, isKept));
  return foldings.find((folded) => entries.length - folded.size <= ROWS_MAX) ?? foldings.at(-1) ?? new Set();
}

/** Says whether a statement has a key among its values, or uses a table to which a key was written. */
export function keyLayerIn(entries: readonly Entry[]): (deed: Deed) => boolean {
  const tables = new Set(
    entries.flatMap((one) =>
      "deed" in one && isStatement(one.deed) && one.deed.step.hasKey ? one.deed.step.writes : [],
    ),
  );
  return ({ step }) =>
    step.type === "statement" &&
    (step.hasKey === true || [...step.reads, ...step.writes].some((table) => tables.has(table)));
}

/** A statement that stays keeps the begin and the end of its transaction. */
function foldedBy(entries: readonly Entry[], isKept: (deed: Deed) => boolean): ReadonlySet<Entry> {
  const statements = entries.flatMap((entry) => (entry.type === "deed" && isStatement(entry.deed) ? entry.deed : []));
  const transactions = new Set(statements.filter(isKept).map(({ step }) => step.transaction));
  const isFolded = (entry: Entry | undefined): boolean => {
    if (entry?.type !== "deed" || !isStatement(entry.deed) || isKept(entry.deed)) return false;
    const { kind, transaction } = entry.deed.step;
    return kind === "read" || kind === "write" || kind === "none" || !transactions.has(transaction);
  };
  // A fold of one row saves nothing.
  return new Set(
    entries.filter((entry, index) => isFolded(entry) && (isFolded(entries[index - 1]) || isFolded(entries[index + 1]))),
  );
}
