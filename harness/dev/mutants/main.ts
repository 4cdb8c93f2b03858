/** `npm run test:mutants`: mutates correct services, runs each as a user would, and scores the verdicts. See README.md. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { grouped } from "../../core/grouped.ts";
import { randomOf } from "../../core/random.ts";
import { recordResult } from "../ci/results.ts";
import { MAIN } from "../testing/command.ts";
import { GENERATED, generatedMutant, generatedNames } from "./generated.ts";
import { type Mutant, mutantOf, namesOf, shuffled } from "./mutant.ts";
import { plainHarmOf } from "./plain/plain-check.ts";
import { folderOf } from "./project-folder.ts";
import { isNewMistake, type Result, resultOf, totalsOf } from "./score.ts";
import { readService, SERVICE_NAMES, type Service } from "./service.ts";
import { SINCE_SERVICES, scoreSince, sinceNames } from "./since/score-since.ts";
import { CHECKED } from "./styles/checked.ts";
import { falseTicks } from "./styles/false-ticks.ts";
import { rewritten, rewrittenNames } from "./styles/rewrite.ts";
import { cellsOfRun, runAsUser } from "./user-run.ts";

interface Options {
  readonly seed: number;
  readonly count: number;
  readonly skip: number;
  readonly services?: string;
  readonly jobs: number;
  readonly main: string;
  readonly folder?: string;
  readonly styles?: true;
  readonly checked?: true;
  readonly list?: true;
  readonly plain?: true;
  readonly since?: true;
}

const program: Command = new Command("npm run test:mutants --")
  .argument("[names...]", "run these mutants, such as lease/none+audit (default: those that the seed draws)")
  .option(
    "--seed <number>",
    "orders the mutants, chooses their harmless changes, and is the seed of each run",
    wholeNumber,
    1,
  )
  .option("--count <number>", "how many mutants to draw", wholeNumber, 60)
  .option(
    "--skip <number>",
    "leave out the first mutants of the seed, such as those of an earlier round",
    wholeNumber,
    0,
  )
  .option("--services <names>", "names or folders of services, separated by commas (default: all that fit)")
  .option("--jobs <number>", "how many mutants run at once", wholeNumber, 3)
  .option("--main <file>", "the main.js of another build", MAIN)
  .option("--folder <path>", "where to keep the projects and their output (default: a new temporary folder)")
  .option("--styles", "draw mutants that are rewritten in other styles")
  .option("--checked", "draw from the rewritten mutants whose verdicts CI guards")
  .option("--list", "print the mutants with their labels, and run none")
  .option("--plain", "look for harm in the named mutants with a plain script, and not with Idemproof")
  .option("--since", "look for mutants that fail a whole run, but not `run --since`")
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));
const options = program.parse().opts<Options>();
const given = options.services?.split(",") ?? (options.since ? SINCE_SERVICES : [...SERVICE_NAMES, GENERATED]);

try {
  const services = given.filter((one) => one !== GENERATED).map(readService);
  const mutants = chosenMutants(services);
  if (mutants.length === 0) throw new Error("found no mutant, expected a larger --count or a smaller --skip");
  if (options.list) for (const mutant of mutants) print(mutant.name, mutant.does, ...labelsOf(mutant));
  else {
    const root = resolve(options.folder ?? mkdtempSync(join(tmpdir(), "mutants-")));
    if (options.since) await findEscapes(mutants, services, root);
    else await (options.plain ? checkAll : scoreAll)(mutants, root);
  }
} catch (error) {
  program.error((error as Error).message);
}

function chosenMutants(services: readonly Service[]): readonly Mutant[] {
  const { seed, skip, count } = options;
  const drawn = (): readonly string[] => {
    if (options.since) return sinceNames(services, randomOf(seed));
    if (options.checked) return shuffled(CHECKED, randomOf(seed));
    if (options.styles) return rewrittenNames(services, seed);
    const generated = given.includes(GENERATED) ? generatedNames(seed) : [];
    return shuffled([...services.flatMap((one) => namesOf(one, seed)), ...generated], randomOf(seed));
  };
  const names = program.args.length > 0 ? [...new Set(program.args)] : drawn().slice(skip, skip + count);
  return names.map((name) => {
    const [owner = "", choice = "none"] = name.split("/");
    if (owner === GENERATED) return generatedMutant(choice);
    const service = serviceOf(name, services);
    const [plain = "", style] = choice.split("@");
    const mutant = mutantOf(service, plain);
    return style === undefined ? mutant : rewritten(mutant, service, style);
  });
}

function serviceOf(mutantName: string, services: readonly Service[]): Service {
  const [owner = ""] = mutantName.split("/");
  return services.find((one) => one.name === owner) ?? readService(owner);
}

async function findEscapes(mutants: readonly Mutant[], services: readonly Service[], root: string): Promise<void> {
  const run = { root, main: resolve(options.main), seed: options.seed };
  const results: string[] = [];
  for (const mutant of mutants) {
    const { result, lines } = await scoreSince(mutant, serviceOf(mutant.name, services), run);
    print(`${result}: ${mutant.name}`, mutant.does, ...lines);
    if (result === "escaped" || result === "no verdict") process.exitCode = 1;
    results.push(result);
  }
  const totals = [...grouped(results, (one) => one)].map(([result, same]) => `${result}: ${same.length}`);
  print(`\n${results.length} mutants, in ${root}`, ...totals);
}

async function checkAll(mutants: readonly Mutant[], root: string): Promise<void> {
  for (const mutant of mutants) {
    const harm = await plainHarmOf(mutant, root);
    print(
      `${harm ? "harm" : "no harm seen"}: ${mutant.name}`,
      mutant.does,
      ...(harm ? [harm] : []),
      ...labelsOf(mutant),
    );
    if (harm && mutant.harmless) process.exitCode = 1;
  }
}

async function scoreAll(mutants: readonly Mutant[], root: string): Promise<void> {
  const waiting = mutants.values();
  const results: Result[] = [];
  const work = async (): Promise<void> => {
    for (const mutant of waiting) results.push(await score(mutant, root));
  };
  await Promise.all(Array.from({ length: Math.max(1, options.jobs) }, work));
  print(`\n${results.length} mutants, in ${root}`, ...totalsOf(results));
}

async function score(mutant: Mutant, root: string): Promise<Result> {
  const began = performance.now();
  const run = (one: Mutant) => runAsUser(one, { root, main: resolve(options.main), seed: mutant.seed ?? options.seed });
  const { line, ...judged } = await run(mutant);
  // A question keeps the verdict of a rewritten mutant. A run that only lacks time does not.
  const verdict = mutant.original && judged.verdict === "ask" && line.includes("--budget") ? "error" : judged.verdict;
  // The label stands for the verdict of the original. So that one runs only to explain a surprise.
  const isSurprise = verdict === "invalid" || isNewMistake(mutant, resultOf(mutant, verdict));
  const before = mutant.original && isSurprise ? (await run(mutant.original)).verdict : undefined;
  if (mutant.unhidden) await run(mutant.unhidden);
  const ticks = mutant.unhidden ? falseTicks(cellsOfRun(mutant.unhidden, root), cellsOfRun(mutant, root)) : [];
  const result = ticks.length > 0 ? "passed wrongly" : resultOf(mutant, verdict, before);
  const isWrong = isNewMistake(mutant, result);
  const seconds = Math.round((performance.now() - began) / 1000);
  print(
    `${result}: ${mutant.name} (${seconds} s)`,
    mutant.does,
    line,
    ...ticks.map((cell) => `the rewrite has turned a failure into a tick: ${cell}`),
    ...(before ? [`before the rewrite: ${resultOf(mutant, before)}`] : []),
    ...labelsOf(mutant),
    ...(isWrong ? [`see ${folderOf(mutant, root)}.*.txt`] : []),
  );
  const isRight = result === "failed" || result === "harmless";
  recordResult(isWrong ? "failed" : isRight ? "passed" : "skipped", `mutant ${mutant.name}: ${result}`);
  if (isWrong) process.exitCode = 1;
  return result;
}

function labelsOf({ harmless, unrelated, missed }: Mutant): readonly string[] {
  return Object.entries({ harmless, unrelated, missed }).flatMap(([label, why]) => (why ? `${label}: ${why}` : []));
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("Expected a whole number.");
  return Number(text);
}

function print(...lines: readonly string[]): void {
  process.stdout.write(`${lines.join("\n    ")}\n`);
}
