/** `idemproof zoo`: proves that Idemproof finds defects. Every broken target must fail, and the reference must pass. */
import { join, resolve } from "node:path";
import { Command, Option } from "commander";
import { packageRoot } from "../../api/package.ts";
import type { EnvironmentChoices } from "../../api/run/backends.ts";
import type { SizeOptions } from "../../api/run/run-size.ts";
import { loadScenarios } from "../../api/scenarios.ts";
import { type ZooTarget, zooTargets } from "../../api/target/targets.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { several } from "../../api/terminal/repeatable-options.ts";
import { exitCodes } from "../../core/exit.ts";
import { Failure } from "../../core/fail.ts";
import { suggestions } from "../../core/nearest-name.ts";
import { settleAll } from "../../core/settle-all.ts";
import { ReportDirectory } from "../../history/report-directory.ts";
import { type KillMatrix, killMatrix, type ZooResult, zooVerdict } from "../../report/matrix/kill-matrix.ts";
import { addEnvironmentOptions } from "../options/environment-options.ts";
import { addSizeOptions, folderPath, upTo } from "../options/options.ts";
import { clientMatrixText, judgedClient, zooClients } from "./zoo-clients.ts";
import { asNotRun, judged, notRunRow, REFERENCE, type ZooRunOptions } from "./zoo-run.ts";
import { countCatches } from "./zoo-seeds.ts";

interface Options extends SizeOptions, EnvironmentChoices {
  readonly target?: readonly string[];
  readonly clients?: boolean;
  readonly seeds?: number;
  readonly json?: boolean;
  readonly reportDir: string;
}

/** The upper limit of `--seeds`. At six seconds per run, this many seeds take two days for all targets. */
const SEEDS_MAX = 1_000;
/** Clients mostly wait, so several can run at once. More than this would distort their measured waits. */
const CLIENTS_AT_ONCE = 3;

export function zooCommand(): Command {
  const command = new Command("zoo");
  return addEnvironmentOptions(addSizeOptions(command, "only scenarios that show the defect of each target"))
    .option("--target <id>", "run only these targets (repeatable, or comma-separated)", several)
    .option("--seeds <number>", "run each target with this many seeds, starting at --seed", upTo(SEEDS_MAX))
    .addOption(
      new Option("--clients", "test the bundled broken and correct clients, instead of services").conflicts("seeds"),
    )
    .option("--report-dir <path>", "the report folder", folderPath, "reports/latest/zoo")
    .option("--json", "print the result as JSON")
    .action(async (options: Options) => {
      process.exitCode = await (options.clients ? runClients(options) : runZoo(options));
    });
}

async function runZoo(options: Options): Promise<number> {
  const zoo = chosen(await zooTargets(), options.target, [REFERENCE]);
  const scenarios = await loadScenarios();
  const signal = interruption();
  const directory = resolve(options.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  const runOptions = { ...options, scenarios, directory, signal };
  if (options.seeds === undefined) return runOnce(zoo, runOptions);
  // The reference service is slower than the others, so it is skipped if `--target` names only other targets.
  const withReference = options.target === undefined || options.target.includes(REFERENCE);
  return countCatches(withReference ? [...zoo, REFERENCE_TARGET] : zoo, { ...runOptions, seeds: options.seeds });
}

async function runClients(options: Options): Promise<number> {
  const zoo = chosen(await zooClients(), options.target, []);
  const signal = interruption();
  const directory = resolve(options.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  const clients = await workThrough(zoo, CLIENTS_AT_ONCE, signal, (one) =>
    judgedClient(one, { ...options, directory, signal }),
  );
  if (signal.aborted) return exitCodes.interrupted;
  process.stdout.write(options.json ? `${JSON.stringify({ clients }, null, 2)}\n` : clientMatrixText(clients));
  return clients.every(({ isAsDeclared }) => isAsDeclared) ? exitCodes.pass : exitCodes.violated;
}

/** The members of the zoo that were chosen. `others` are further names that `--target` accepts. */
function chosen<Member extends { readonly id: string }>(
  zoo: readonly Member[],
  ids: readonly string[] | undefined,
  others: readonly string[],
): readonly Member[] {
  const known = [...others, ...zoo.map(({ id }) => id)];
  const unknown = (ids ?? []).filter((id) => !known.includes(id));
  if (unknown.length > 0) {
    throw new Failure(
      "usage",
      `--target: found ${unknown.join(", ")}, expected one of ${known.join(", ")}${suggestions(unknown, known)}`,
    );
  }
  return zoo.filter(({ id }) => ids === undefined || ids.includes(id));
}

const REFERENCE_TARGET: ZooTarget = {
  id: REFERENCE,
  kind: "reference",
  path: join(packageRoot, "targets", "reference"),
  declared: [],
  possible: [],
  seenIn: [],
};

/**
 * Quick runs of broken targets mostly wait, so they run in parallel. The reference service runs alone, because a busy
 * machine can make its result inconclusive.
 */
const QUICK_RUNS_AT_ONCE = 2;

async function runOnce(zoo: readonly ZooTarget[], options: ZooRunOptions & Pick<Options, "json">): Promise<number> {
  const judgedOnce = (target: ZooTarget): Promise<ZooResult> =>
    judged(target, { ...options, directory: join(options.directory, target.id) });
  const reference = await judgedOnce(REFERENCE_TARGET);
  const results = await workThrough(zoo, options.quick ? QUICK_RUNS_AT_ONCE : 1, options.signal, (target) =>
    judgedOnce(target).catch((error: unknown) => asNotRun(target.id, error)),
  );
  if (options.signal.aborted) return exitCodes.interrupted;
  const targets = results.filter((result) => "verdict" in result);
  const notRun = results.filter((result) => "reason" in result);
  const matrix = { ...killMatrix(targets, reference), ...(notRun.length > 0 && { notRun }) };
  process.stdout.write(options.json ? `${JSON.stringify(matrix, null, 2)}\n` : asText(matrix));
  if (!zooVerdict(matrix)) return exitCodes.violated;
  return notRun.length > 0 ? exitCodes.inconclusive : exitCodes.pass;
}

/** Runs `work` for each item, `atOnce` at a time. Starts no further item after a failure or an interruption. */
async function workThrough<Item, Result>(
  items: readonly Item[],
  atOnce: number,
  signal: AbortSignal,
  work: (item: Item) => Promise<Result>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  const queue = items.entries();
  let hasFailed = false;
  const lane = async (): Promise<void> => {
    for (const [index, item] of queue) {
      if (hasFailed || signal.aborted) return;
      results[index] = await work(item).catch((error: unknown) => {
        hasFailed = true;
        throw error;
      });
    }
  };
  await settleAll(Array.from({ length: atOnce }, lane));
  return results;
}

function asText({ targets, reference, notRun = [] }: KillMatrix): string {
  const width = Math.max(REFERENCE.length, ...[...targets, ...notRun].map(({ id }) => id.length));
  const more = `  ${" ".repeat(width)}  `;
  const rows = targets.flatMap(({ id, caught, violated, missed, undeclared, wrongRepair }) => [
    `${caught && wrongRepair === undefined ? "✓" : "✗"} ${id.padEnd(width)}  ${violated.join(", ") || "no violations"}`,
    ...(missed.length > 0 ? [`${more}declared, but not violated: ${missed.join(", ")}`] : []),
    ...(undeclared.length > 0 ? [`${more}violated, but not declared: ${undeclared.join(", ")}`] : []),
    ...(wrongRepair === undefined ? [] : [`${more}${wrongRepair}`]),
  ]);
  const count = targets.filter(({ caught }) => caught).length;
  const total = `${count} of ${targets.length} caught${notRun.length > 0 ? `, ${notRun.length} not run` : ""}`;
  return `${[...rows, ...notRun.map((one) => notRunRow(one, width)), referenceRow(reference, width), total].join("\n")}\n`;
}

function referenceRow({ accused, violated, verdict, reasons }: KillMatrix["reference"], width: number): string {
  const name = REFERENCE.padEnd(width);
  if (accused) return `✗ ${name}  wrongly accused by ${violated.join(", ")}`;
  return verdict === "pass" ? `✓ ${name}  no violations` : `? ${name}  ${verdict}: ${reasons.join("; ")}`;
}
