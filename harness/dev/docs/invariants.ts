/** The reference of the invariants. */
import { invariants } from "../../judge/invariants/list.ts";
import { code, table, text } from "./markdown.ts";

const INTRODUCTION = `Every run checks all of these invariants on every scenario. A broken **must** fails the run. A broken **should** is
reported and does not fail the run. The same goes for an **info**. A contract can give an invariant another level
([\`levels\`](contracts.md#levels)).`;

export function invariantsPage(): string {
  const rows = invariants.map(({ id, level, statement }) => [code(id), level, text(statement)]);
  return ["# All invariants", INTRODUCTION, table(["invariant", "level", "what must hold"], rows)].join("\n\n");
}
