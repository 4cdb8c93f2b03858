/** Splits and combines batches. A batch is several statements that a client sends in one message. */
import { readStatement, type Statement, touched, withoutTexts } from "./statement.ts";

export function statementsIn(sql: string): readonly string[] {
  const parts = withoutTexts(sql)
    .split(";")
    .filter((part) => part.trim() !== "");
  return parts.length === 0 ? [""] : parts;
}

export function together(statements: readonly Statement[]): Statement {
  const [first, ...others] = statements.filter(({ kind }) => kind !== "none");
  if (first === undefined) return statements[0] ?? readStatement("");
  if (others.length === 0) return first;
  const all = [first, ...others];
  const decisive =
    all.find(({ kind }) => kind === "commit") ??
    all.find(({ kind }) => kind === "write") ??
    all.find(({ kind }) => kind !== "begin") ??
    first;
  return {
    text: all.map(({ text }) => text).join("; "),
    kind: decisive.kind,
    reads: all.flatMap(({ reads }) => reads),
    writes: all.flatMap(({ writes }) => writes),
    onlyAddsTo: all
      .flatMap(({ onlyAddsTo = [] }) => onlyAddsTo)
      .filter((table) => all.every((one) => one.onlyAddsTo?.includes(table) || !touched(one).includes(table))),
    touchesAll: all.some(({ touchesAll }) => touchesAll),
    locks: all.some(({ locks }) => locks),
    calls: all.flatMap(({ calls = [] }) => calls),
  };
}

/** Whether a statement needs its own step. A setting or a `begin` can be sent with a neighbouring statement. */
export function isStep({ kind }: Statement): boolean {
  return kind !== "none" && kind !== "begin";
}

/**
 * Splits a batch into groups that each have one statement to schedule. A setting or a `begin` joins the group of the
 * next such statement.
 */
export function stepGroups<One extends { readonly statement: Statement }>(batch: readonly One[]): readonly One[][] {
  const groups: One[][] = [[]];
  for (const one of batch) {
    groups.at(-1)?.push(one);
    if (isStep(one.statement)) groups.push([]);
  }
  const rest = groups.pop() ?? [];
  for (const one of rest) groups.at(-1)?.push(one);
  return groups;
}

/**
 * Returns the value for `Step.whole`. The database runs these statements one after another, so other sessions can run
 * between them.
 */
export function wholeOf(statements: readonly Statement[]): string | undefined {
  if (statements.some(({ text }) => /^(call|do \?|do language|begin not atomic)/.test(text))) return "a procedure";
  return statements.filter(({ kind }) => kind === "read" || kind === "write").length > 1 ? "a batch" : undefined;
}
