/**
 * `idemproof load a.yaml b.yaml`: gives each target the same load, one after another, because they would take each
 * other's CPU. One page compares them.
 */
import { randomInt } from "node:crypto";
import { join, resolve } from "node:path";
import type { LoadChoices } from "../../api/load/load-choices.ts";
import { checkWindowsAreOurs, LOAD_FILES, loadJson } from "../../api/load/load-files.ts";
import { ownCommand } from "../../api/own-command.ts";
import { writeReportFiles } from "../../api/reports/report-files.ts";
import { shownPath } from "../../api/reports/shown-path.ts";
import { SEED_MAX } from "../../api/run/run-size.ts";
import type { TargetParts } from "../../api/target/target-parts.ts";
import { escaped } from "../../core/escaped.ts";
import { asFailure, Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { emptyOf, ReportDirectory } from "../../history/report-directory.ts";
import { checkNames } from "../../load/bench/bench.ts";
import { answerOf } from "../../load/bench/report/answer.ts";
import { BENCH_FOLDER, type Review, reviewPage } from "../../load/bench/report/html/review-page.tsx";
import type { LoadReport } from "../../load/report/load-report.ts";
import { benchOf } from "../bench/bench.ts";
import { BENCH_DEFAULTS } from "../bench/bench-arguments.ts";

interface Work {
  readonly choices: LoadChoices;
  readonly asJson: boolean;
  readonly signal: AbortSignal;
  readonly loadOne: (parts: TargetParts, choices: LoadChoices) => Promise<LoadReport>;
}

const WORST_FIRST = ["fail", "missed", "inconclusive", "pass"] as const;

export async function severalLoads(files: readonly TargetParts[], work: Work): Promise<LoadReport["result"]> {
  const { choices, asJson, signal, loadOne } = work;
  const flag = (["baseline", "shard"] as const).find((name) => choices[name] !== undefined);
  if (flag !== undefined) throw new Failure("usage", `--${flag}: found ${files.length} targets, expected one`);
  checkNames(files.map(([{ target }]) => target));
  const directory = resolve(choices.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  await checkWindowsAreOurs(directory);
  await emptyOf(directory, LOAD_FILES);
  const seed = choices.seed ?? randomInt(SEED_MAX);
  const loads: LoadReport[] = [];
  for (const parts of files) {
    if (signal.aborted) break;
    loads.push(
      await loadOne(parts, { ...choices, seed, reportDir: join(choices.reportDir, parts[0].target.file.name) }),
    );
  }
  const [first, ...others] = loads;
  if (first === undefined) return "inconclusive";
  const bench = await benchBeside(files, work);
  const results = [
    ...loads.map(({ result }) => result),
    typeof bench !== "string" && bench.result === "fail" && "fail",
    signal.aborted && "inconclusive",
  ];
  const result = WORST_FIRST.find((one) => results.includes(one)) ?? "inconclusive";
  const words = process.argv.slice(process.argv.indexOf("load") + 1);
  const command = [ownCommand("load"), ...words.map(shellWord)].join(" ");
  await writeReportFiles(directory, {
    "load.html": () => reviewPage({ loads: [first, ...others], bench, result, command }),
  });
  const lines = [
    "",
    ...loads.map(({ target, headline }) => `${target}: ${headline.join(" ")}`),
    typeof bench === "string" ? `note: ${bench}` : answerOf(bench).join(" "),
    `${result.toUpperCase()}  compared in ${shownPath(join(directory, "load.html"))}`,
  ];
  process.stdout.write(asJson ? `[${loads.map(loadJson).join(",")}]\n` : `${lines.map(escaped).join("\n")}\n`);
  return result;
}

/** A bench sends requests of its own, so it runs only if Idemproof chooses the load, and starts each service. */
async function benchBeside(files: readonly TargetParts[], { choices, signal }: Work): Promise<Review["bench"]> {
  const isSearch = [choices.rate, choices.stages, choices.connections].every((one) => one === undefined);
  const isOwn = files.every(
    ([{ target }]) => target.file.start !== undefined && !target.remote?.rate && !target.remote?.objectsMax,
  );
  if (!isSearch || !isOwn || signal.aborted) return "the cost of a key was not measured: `idemproof bench` does that";
  const { database, allowHost = [] } = choices;
  const options = {
    ...BENCH_DEFAULTS,
    ...(database && { database }),
    allowHost,
    reportDir: join(choices.reportDir, BENCH_FOLDER),
  };
  try {
    return (await benchOf(files, options, signal, () => undefined)) ?? "no route has a key";
  } catch (error) {
    return `the cost of a key was not measured: ${signal.aborted ? "the bench was interrupted" : asFailure(error).headline}`;
  }
}
