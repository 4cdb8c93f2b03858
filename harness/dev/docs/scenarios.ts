/** Builds the reference page that lists all scenarios. */
import type { Scenario } from "../../model/run/scenario.ts";
import { code, table, text } from "./markdown.ts";

const INTRODUCTION = `Each scenario tests [operations](operations.md) against one requirement, as far as your contract promises it. The column "needs" names the [keys of the target file](target-file.md) without which
a run skips the scenario. It also uses these terms:`;

const HOOKS = `A service with a [store proxy](faults.md#faults-between-statements) needs no \`slow\` and no \`fails\`.

\`--quick\` has fewer rounds, and leaves out the scenarios that are marked **long**. Of those marked **core**, it runs only the essential faults, such as a crash after the effect.`;

/**
 * Abbreviations for prerequisites that many scenarios share. Each entry has the full text, a short name, and its
 * definition.
 */
const SHARED_NEEDS = [
  ["`contract.leaseMs` of at most 10000, or undocumented", "short lease", "a `leaseMs` of at most 10 s, or none"],
  [
    "`dependencies`, or `operations.*.downstream` with `${processor}`",
    "an outbound call",
    "`dependencies`, or `downstream`",
  ],
  [
    'two replicas, or one that responds "in progress" to duplicates',
    "concurrency",
    'two replicas, or one that responds "in progress" to duplicates',
  ],
  ["`start` with two replicas and a store without TLS", "proxy", "`start` with two replicas and a store without TLS"],
  ["`start`, and work after the response", "a job", "`start`, and work after the response"],
  ["a failpoint", "phase", "a phase that the store proxy has learned, or a [failpoint](faults.md#failpoints)"],
] as const;

/** Pairs of a phrase and its plainer replacement for the table. */
const PLAINER = [
  ["outside the core, short lease", "short lease for some faults"],
  [", and one `", ", and also `"],
  ["operations.*.", ""],
] as const;

/** Many scenarios share this requirement. The page states it once, and shows only their titles in the table. */
const AFTER_ANY_FAULT = /^After any fault .*, a retry gets a final response, and the operation takes effect once$/;

export function scenariosPage(scenarios: readonly Scenario[]): string {
  const faulty = scenarios.filter((scenario) => scenario.faulty);
  const faultFree = scenarios.filter((scenario) => !scenario.faulty);
  return [
    "# All scenarios",
    INTRODUCTION,
    SHARED_NEEDS.map(([, name, meaning]) => `- **${name}**: ${meaning}`).join("\n"),
    HOOKS,
    "## Without faults",
    tableOf(faultFree),
    "## With faults",
    "Where a row only names faults, a retry must get a final response, and the operation must take effect once.",
    tableOf(faulty),
  ].join("\n\n");
}

function tableOf(scenarios: readonly Scenario[]): string {
  const rows = scenarios.map((scenario) => {
    const { id, title, requirement, needs = [] } = scenario;
    return [
      code(id) + markOf(scenario),
      text(AFTER_ANY_FAULT.test(requirement) ? title : requirement),
      needs.map((need) => shortened(need.text)).join("; ") || "nothing",
    ];
  });
  return table(["scenario", "requirement", "needs"], rows);
}

function markOf({ isLong, isCore }: Scenario): string {
  if (!isLong) return "";
  return isCore === undefined ? " (long)" : " (core)";
}

function shortened(need: string): string {
  return [...SHARED_NEEDS, ...PLAINER].reduce((words, [long, short]) => words.replaceAll(long, short), need);
}
