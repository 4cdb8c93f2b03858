/** Several statements that a client sends at once. They are one step. */
import { readStatement, type Statement, withoutTexts } from "./statement.ts";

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
    touchesAll: all.some(({ touchesAll }) => touchesAll),
    locks: all.some(({ locks }) => locks),
  };
}
