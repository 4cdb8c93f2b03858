/** `idemproof list`: the names that other commands and target files can use. */

import { join } from "node:path";
import { Argument, Command } from "commander";
import { ALL_INVARIANTS } from "../api/judge/judge-run.ts";
import { packageRoot } from "../api/package.ts";
import { shownPath } from "../api/reports/shown-path.ts";
import { loadScenarios, withJourney } from "../api/scenarios.ts";
import { shippedTargets } from "../api/target/targets.ts";
import { clientInvariants } from "../clients/judge/invariants/list.ts";
import { contracts } from "../model/contracts/list.ts";
import { type Promises, promiseLines, promisesOf } from "./output/promises.ts";

interface Entry {
  readonly id: string;
  readonly text: string;
  /** The guarantees of an idempotency contract. Absent for other kinds of entries. */
  readonly promises?: Promises;
}

const KINDS = {
  scenarios: async (): Promise<Entry[]> =>
    withJourney(await loadScenarios()).map(({ id, requirement }) => ({ id, text: requirement })),
  invariants: async (): Promise<Entry[]> =>
    ALL_INVARIANTS.map(({ id, statement, level }) => ({ id, text: `${level}: ${statement}` })),
  "client-invariants": async (): Promise<Entry[]> =>
    clientInvariants.client.map(({ id, statement, level }) => ({ id, text: `${level}: ${statement}` })),
  contracts: async (): Promise<Entry[]> =>
    contracts.map((contract) => ({
      id: contract.id,
      text: `${contract.title} (${contract.source}, ${contract.asOf})`,
      promises: promisesOf(contract),
    })),
  targets: async (): Promise<Entry[]> =>
    (await shippedTargets()).map(({ id, kind, path }) => ({ id, text: `${kind}: ${shownPath(path)}` })),
} as const;

type Kind = keyof typeof KINDS;

export function listCommand(): Command {
  return new Command("list")
    .addArgument(new Argument("[kind]", "list only this kind").choices(Object.keys(KINDS)))
    .option("--json", "print the result as JSON")
    .action(async (kind: Kind | undefined, { json }: { readonly json?: boolean }) => {
      const kinds = kind === undefined ? (Object.keys(KINDS) as Kind[]) : [kind];
      const lists = await Promise.all(kinds.map(async (name) => [name, await KINDS[name]()] as const));
      process.stdout.write(
        json
          ? `${JSON.stringify(Object.fromEntries(lists), null, 2)}\n`
          : lists.map((list) => asText(list, kind === "contracts")).join("\n"),
      );
    });
}

function asText([name, entries]: readonly [string, readonly Entry[]], isInFull: boolean): string {
  const width = Math.max(0, ...entries.map(({ id }) => id.length));
  const lines = entries.flatMap(({ id, text, promises }) => [
    `  ${id.padEnd(width)}  ${text}`,
    ...(promises !== undefined && isInFull ? promiseLines(promises).map((line) => `    ${line}`) : []),
  ]);
  return [name, ...lines, ...(isInFull ? [MEANINGS] : []), ""].join("\n");
}

const MEANINGS = `  ${shownPath(join(packageRoot, "docs/reference/contracts.md"))} says what each field means`;
