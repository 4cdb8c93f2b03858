/** Checks the options of a call. An unknown name is an error: a mistyped `failOnLimits` must not lead to a pass. */
import { existsSync, statSync } from "node:fs";
import { suggestion } from "../../core/nearest-name.ts";
import { EXPECTED_SHARD, type Shard, shardIn, shardSchema, shardText } from "../../model/run/shard.ts";
import { IdemproofError } from "../idemproof-error.ts";
import type { CheckOptions, ExploreOptions, FuzzOptions, MergeOptions, RunOptions } from "../public-types.ts";
import { backendIn, type ChosenServer, expectedBackend } from "../run/backends.ts";
import { CONCURRENCY_MAX, ROUNDS_MAX, SEED_MAX, TIMEOUT_MS_MAX, WORKERS_MAX } from "../run/run-size.ts";
import { isText, kindOf, wrongValue } from "./checked-arguments.ts";
import type { Choices, Job } from "./messages.ts";

export interface Rule {
  readonly expected: string;
  readonly accepts: (value: unknown) => boolean;
}

/** A budget below one second is refused, because the number was probably meant as seconds. */
const BUDGET_MS = { least: 1_000, most: 24 * 3_600_000 };
const BOOLEAN: Rule = { expected: "true or false", accepts: (value) => typeof value === "boolean" };

const check: Record<keyof CheckOptions, Rule> = {
  signal: { expected: "an AbortSignal", accepts: (value) => kindOf(value) === "AbortSignal" },
  onProgress: { expected: "a function", accepts: (value) => typeof value === "function" },
  cwd: {
    expected: "the path of a folder that exists",
    accepts: (value) => isText(value) && existsSync(value) && statSync(value).isDirectory(),
  },
  reportDir: { expected: "the path of a folder", accepts: isText },
};

const explore: Record<keyof ExploreOptions, Rule> = {
  ...check,
  budgetMs: wholeNumber(BUDGET_MS.least, BUDGET_MS.most),
  database: backend("database"),
  toxiproxy: backend("toxiproxy"),
  skipAddressCheck: BOOLEAN,
  shard: { expected: EXPECTED_SHARD, accepts: (value) => shardOf(value) !== undefined },
  runName: { expected: "a name, such as the id of the CI run", accepts: isText },
};

const run: Record<keyof RunOptions, Rule> = {
  ...explore,
  quick: BOOLEAN,
  bail: BOOLEAN,
  workers: wholeNumber(1, WORKERS_MAX),
  resume: BOOLEAN,
  minimise: BOOLEAN,
  seed: wholeNumber(0, SEED_MAX),
  rounds: wholeNumber(1, ROUNDS_MAX),
  concurrency: wholeNumber(2, CONCURRENCY_MAX),
  only: arrayOf("scenario ids"),
  except: arrayOf("scenario ids"),
  since: { expected: "a Git branch or commit, such as origin/main", accepts: isText },
  against: { expected: "a Git branch or commit, such as origin/main", accepts: isText },
  route: {
    expected: 'a route such as "POST /orders", or an array of them',
    accepts: (value) => [value].flat().every(isText),
  },
  timeoutMs: wholeNumber(1, TIMEOUT_MS_MAX),
  known: arrayOf("paths of report.json files"),
  failOnLimits: BOOLEAN,
  allowHost: arrayOf("host names"),
};

const fuzz: Record<keyof FuzzOptions, Rule> = {
  ...explore,
  seed: run.seed,
  concurrency: run.concurrency,
  timeoutMs: run.timeoutMs,
  allowHost: run.allowHost,
};

export const BASELINE: Rule = { expected: "the path of a load.json", accepts: isText };

const merge: Record<keyof MergeOptions, Rule> = {
  ...check,
  baseline: BASELINE,
  known: run.known,
  failOnLimits: run.failOnLimits,
};

/** Validates the options, and returns those that the child process needs. */
export function checkedOptions(job: Exclude<Job["name"], "load">, options: RunOptions): Choices {
  return checkedBy({ run, explore, fuzz, check, merge }[job], job, options);
}

/** The rules that `load` shares with `run`. */
export const RUN_RULES = run;

export function checkedBy(named: Readonly<Record<string, Rule>>, job: string, options: RunOptions): Choices {
  if (kindOf(options) !== "Object") throw wrongValue("options", options, "an object");
  const rules = new Map(Object.entries(named));
  for (const [name, value] of Object.entries(options)) {
    const rule = rules.get(name);
    if (rule === undefined) throw unknownOption(job, name, [...rules.keys()]);
    if (value !== undefined && !rule.accepts(value)) throw wrongValue(name, value, rule.expected);
  }
  if (options.resume && options.reportDir === undefined)
    throw new IdemproofError("usage", "found resume without reportDir, expected the reportDir of the run to continue");
  const { signal: _, onProgress: __, cwd: ___, database, toxiproxy, except, known, ...others } = options;
  const choices = {
    ...others,
    database: database && backendIn(database, "database"),
    toxiproxy: toxiproxy && backendIn(toxiproxy, "toxiproxy"),
    shard: shardOf(others.shard),
    except: except?.length ? except : undefined,
    known: known?.length ? known : undefined,
  };
  return Object.fromEntries(Object.entries(choices).filter(([, value]) => value !== undefined));
}

/** Engine messages mention command-line flags. This gives the names of the matching API options. */
export function withOptionNames(given: string): string {
  const names = Object.keys({ ...run, ...merge });
  const optionOf = (flag: string): string | undefined => names.find((name) => flagOf(name) === flag);
  // Renames only a flag at the start of the message. A later flag may be part of a shell command.
  const message = given.replace(/^--[a-z-]+(?=:)/, (flag) => optionOf(flag) ?? flag);
  const hints = [...new Set(message.match(/--[a-z-]+/g))].flatMap((flag) =>
    optionOf(flag) === undefined ? [] : `In the API, ${flag} is the option ${optionOf(flag)}`,
  );
  return [message, ...hints].join("\n");
}

function flagOf(option: string): string {
  return `--${option.replace(/Ms$/, "").replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function shardOf(value: unknown): Shard | undefined {
  const { data } = shardSchema.safeParse(value);
  const text = data === undefined ? value : shardText(data);
  return (isText(text) && shardIn(text)) || undefined;
}

function unknownOption(job: string, name: string, names: readonly string[]): IdemproofError {
  const expected = `expected one of ${names.join(", ")}${suggestion(name, names)}`;
  return new IdemproofError("usage", `${job}: found the option ${JSON.stringify(name)}, ${expected}`);
}

export function wholeNumber(least: number, most: number): Rule {
  return {
    expected: `a whole number from ${least} to ${most}`,
    accepts: (value) => typeof value === "number" && Number.isInteger(value) && value >= least && value <= most,
  };
}

export function arrayOf(items: string): Rule {
  return { expected: `an array of ${items}`, accepts: (value) => Array.isArray(value) && [...value].every(isText) };
}

function backend(server: ChosenServer): Rule {
  return { expected: expectedBackend(server), accepts: (value) => isText(value) && backendIn(value, server) !== null };
}
