/** The page that says how much each difference of a journey matters. Its tables are those that the judge applies. */
import { POLICY, type Rule } from "../../journeys/judge/policy.ts";
import { RESPONSE_POLICY } from "../../journeys/judge/response-policy.ts";
import { code, table } from "./markdown.ts";

const INTRODUCTION = `# The policy of journeys

A trial of a [journey](journeys.md#the-rule) must end as some clean sequence does. Where it differs, the first rule below that applies decides.
A **failure** gives exit code 1. A **question** gives 3 until you answer it. A **note** changes nothing, and names its rule.

[Roles](journeys.md#roles) says what a log, a cache, a record of keys, and a quantity are, and what only looks like a record.
What \`tables.ignore\` names is no difference. A fault includes a lease that expires.`;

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
