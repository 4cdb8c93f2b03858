/**
 * `idemproof zoo --clients`: tests Idemproof with sample clients. Each broken client must violate exactly its declared
 * invariants, and each correct client must pass.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { ownCommand } from "../../api/own-command.ts";
import { packageRoot } from "../../api/package.ts";
import { readClient } from "../../clients/client-file.ts";
import { failingRunner } from "../../clients/play/failing-runner.ts";
import { shellWord } from "../../core/shell-word.ts";
import { CLIENT_INVARIANT_IDS } from "../../model/client/client.ts";
import { differenceOf } from "../../report/matrix/kill-matrix.ts";
import { URL_VARIABLE } from "../client/client-options.ts";
import { narrowed, scenarioRunReport } from "../client/client-run.ts";
import { writeReports } from "../output/run-reports.ts";

const FOLDER = join(packageRoot, "targets", "clients");

/** An entry of `targets/clients/zoo.json`. */
export interface ZooClient {
  readonly id: string;
  readonly file: string;
  readonly violates: readonly string[];
  /** Scenarios that together show all violations in `violates`. */
  readonly seenIn?: readonly string[];
}

export interface ClientRow {
  readonly id: string;
  readonly verdict: string;
  readonly isAsDeclared: boolean;
  readonly declared: readonly string[];
  readonly violated: readonly string[];
}

export async function zooClients(): Promise<readonly ZooClient[]> {
  return JSON.parse(await readFile(join(FOLDER, "zoo.json"), "utf8")) as readonly ZooClient[];
}

export async function judgedClient(
  { id, file, violates: declared, seenIn }: ZooClient,
  options: { readonly quick?: boolean; readonly directory: string; readonly signal: AbortSignal },
): Promise<ClientRow> {
  console.error(`running ${id}`);
  const directory = join(options.directory, id);
  const client = await readClient(FOLDER);
  const command = [...(file.endsWith(".py") ? ["python3", "-B"] : [process.execPath]), join(FOLDER, file)];
  const report = await scenarioRunReport(
    narrowed(failingRunner(client), options.quick && seenIn ? { only: seenIn } : {}),
    {
      client,
      program: { command, directory: FOLDER, urlVariable: URL_VARIABLE },
      name: id,
      command: [`${ownCommand("client")} ${shellWord(FOLDER)}`, ["--", ...command].map(shellWord).join(" ")],
      directory,
      signal: options.signal,
      onScenario: () => undefined,
    },
  );
  await writeReports(report, null, directory);
  const violated = report.invariants.filter(({ verdict }) => verdict === "fail").map((invariant) => invariant.id);
  const isAsDeclared =
    declared.length === 0 ? report.verdict === "pass" : differenceOf({ declared, possible: [], violated }).caught;
  return { id, verdict: report.verdict, isAsDeclared, declared, violated };
}

export function clientMatrixText(rows: readonly ClientRow[]): string {
  const width = Math.max(...rows.map(({ id }) => id.length));
  const heads = CLIENT_INVARIANT_IDS.map((id, index) => `${" ".repeat(width + 4)}${"│ ".repeat(index)}${id}`);
  const lines = rows.map(({ id, verdict, isAsDeclared, declared, violated }) => {
    const cells = CLIENT_INVARIANT_IDS.map((invariant) => (violated.includes(invariant) ? "x" : "·")).join(" ");
    const expected = isAsDeclared ? "" : `, expected ${declared.join(", ") || "a pass"}`;
    return `${isAsDeclared ? "✓" : "✗"} ${id.padEnd(width)}  ${cells}  ${verdict}${expected}`;
  });
  const count = rows.filter(({ isAsDeclared }) => isAsDeclared).length;
  return [...heads, ...lines, `${count} of ${rows.length} clients judged as declared (x: violated)`, ""].join("\n");
}
