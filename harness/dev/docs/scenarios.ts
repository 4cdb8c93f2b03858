/** The reference of the scenarios. */
import type { Scenario } from "../../model/run/scenario.ts";
import { code, table, text } from "./markdown.ts";

const INTRODUCTION = `A scenario is skipped when the target lacks what it needs, and the report says so. Keys such as \`operations.*.slow\`
are those of [the target file](target-file.md). \`\${postgres}\` and \`\${processor}\` mean that the target uses the
database and the mock processor that Idemproof starts. A [promise of the contract](contracts.md) is needed only by a
scenario that tests this promise or waits for the end of the retention.

A target that Idemproof starts with \`\${postgres}\`, \`\${mysql}\`, or \`\${redis}\` needs no \`slow\`, \`fails\`, and \`failpoints\`, except at
phases around a call to \`\${processor}\`: [Idemproof holds its statements](../guides/faults.md#without-failpoints).`;

const QUICK = `A quick run has every short scenario with fewer repetitions, and a fixed core of the long ones. The seed never
chooses a check. The report names the scenarios that were left out.

| the core | scenarios |
| --- | --- |
| a lost commit response | \`fault-after-commit\`; with failpoints, \`database-link\` |
| an error and a crash after the effect | \`fault-before-completion\`, \`fault-before-commit\`, \`fault-after-commit\`, \`fault-after-call\`; without failpoints, also \`each-write-refused\` |
| an ambiguous and a declined call to the processor | \`processor-faults\`, \`declined-charge\` |
| a lost response of each call to a [dependency](../guides/dependencies.md), and an error and a crash after it | \`each-call-fails\`, \`fault-after-call\` |
| a takeover | \`expired-lease\` or \`holder-lost\`, and \`takeover-race\` |
| for a target without phases: a crash and a lost response | \`holder-killed\`, \`client-network\` |`;

export function scenariosPage(scenarios: readonly Scenario[]): string {
  const faulty = scenarios.filter((scenario) => scenario.faulty);
  const faultFree = scenarios.filter((scenario) => !scenario.faulty);
  return [
    "# All scenarios",
    INTRODUCTION,
    "## What `--quick` runs",
    QUICK,
    "## Without faults",
    tableOf(faultFree),
    "## With faults",
    "They run in separate environments, so that their faults do not affect the scenarios above.",
    tableOf(faulty),
  ].join("\n\n");
}

function tableOf(scenarios: readonly Scenario[]): string {
  const rows = scenarios.map(({ id, title, requirement, needs = [] }) => [
    `${code(id)}<br>${text(title)}`,
    text(requirement),
    needs.map((need) => need.text).join("; ") || "nothing more",
  ]);
  return table(["scenario", "requirement", "needs"], rows);
}
