/** The reference of the scenarios. */
import type { Scenario } from "../../model/run/scenario.ts";
import { code, table, text } from "./markdown.ts";
import { needsOf } from "./scenario-needs.ts";

const INTRODUCTION = `A scenario is skipped when the target lacks what it needs, and the report says so. Keys such as \`operations.*.slow\`
are those of [the target file](target-file.md). \`\${postgres}\` and \`\${processor}\` mean that the target uses the
lab's database and the lab's processor. A [promise of the contract](contracts.md) is needed where the scenario
cannot judge a target whose contract leaves it \`undocumented\`.

A target that the lab starts with \`\${postgres}\` or \`\${redis}\` needs no \`slow\`, \`fails\`, and \`failpoints\`, except at
phases around a call to the processor: [the lab holds its statements](targets.md#without-failpoints).`;

export function scenariosPage(scenarios: readonly Scenario[]): string {
  const faulty = scenarios.filter((scenario) => scenario.faulty);
  const calm = scenarios.filter((scenario) => !scenario.faulty);
  return [
    "# All scenarios",
    INTRODUCTION,
    "## Without faults",
    tableOf(calm),
    "## With faults",
    "Each is played on a copy of the target that is there for faults.",
    tableOf(faulty),
  ].join("\n\n");
}

function tableOf(scenarios: readonly Scenario[]): string {
  const rows = scenarios.map((scenario) => {
    const { id, title, requirement } = scenario;
    return [
      `[${code(id)}](${id}.ts)<br>${text(title)}`,
      text(requirement),
      needsOf(scenario).join("; ") || "nothing more",
    ];
  });
  return table(["scenario", "requirement", "needs"], rows);
}
