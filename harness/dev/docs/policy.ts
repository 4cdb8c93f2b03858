/** Builds the page that gives the severity of each difference in a journey. Its tables come from the judge's rules. */
import { POLICY, type Rule } from "../../journeys/judge/policy.ts";
import { RESPONSE_POLICY } from "../../journeys/judge/response-policy.ts";
import { code, table } from "./markdown.ts";

const INTRODUCTION = `# The policy of journeys

A trial of a journey must end as its requests do when they run one after another. For each difference, the first matching rule below decides.
A **failure** fails the run, a **question** makes it inconclusive until you answer, and a **note** is only reported.

[The manual](../../../docs/reference/journeys.md#which-writes-count) defines logs, caches, quantities, and bookkeeping. Data in \`tables.ignore\` is never compared. An expired lease counts as a fault.`;

export function policyPage(): string {
  const rowsOf = (rules: readonly Omit<Rule<never>, "applies">[]) =>
    rules.map(({ id, level, when }) => [code(id), level, when]);
  return [
    INTRODUCTION,
    "## Rows and calls",
    table(["rule", "level", "when"], rowsOf(POLICY)),
    "## Responses",
    table(["rule", "level", "when"], rowsOf(RESPONSE_POLICY)),
  ].join("\n\n");
}
