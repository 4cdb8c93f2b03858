/** The reference of the invariants. */
import { invariants } from "../../judge/invariants/list.ts";
import { code, table, text } from "./markdown.ts";

const INTRODUCTION = `Reports call these checks invariants. A broken **must** fails the run, and the others are only reported. A contract can change their
[\`levels\`](contracts.md).`;

export function invariantsPage(): string {
  const sections = ["must", "should", "info"].flatMap((level) => {
    const rows = invariants
      .filter((one) => one.level === level)
      .map(({ id, statement }) => [code(id), text(statement)]);
    return [`## Level ${code(level)}`, table(["check", "what must hold"], rows)];
  });
  return ["# All checks", INTRODUCTION, ...sections].join("\n\n");
}
