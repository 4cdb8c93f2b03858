/** The public API: `import { run } from "idemproof"`. Every export is a promise to users; docs/reference/api.md describes them. */
import { call } from "./call/call.ts";
import { checkedFolders, checkedPath, checkedTarget } from "./call/checked-arguments.ts";
import { checkedLoadOptions } from "./call/checked-load-options.ts";
import { checkedOptions } from "./call/checked-options.ts";
import type {
  CheckOptions,
  ExploreOptions,
  FuzzOptions,
  LoadOptions,
  LoadReport,
  MergeOptions,
  Report,
  RunOptions,
  Target,
} from "./public-types.ts";

export { IdemproofError } from "./idemproof-error.ts";
export type {
  CheckOptions,
  ExploreOptions,
  FuzzOptions,
  LoadOptions,
  LoadReport,
  MergeOptions,
  Progress,
  Report,
  RunOptions,
  Target,
} from "./public-types.ts";

/**
 * Runs the scenarios against a target, judges what happened, and writes the reports. `target` is an object, a target
 * file, or a folder with a target.yaml. Resolves whatever the verdict is, and rejects with an `IdemproofError` if there
 * is none.
 */
export async function run(target: string | URL | Target, options: RunOptions = {}): Promise<Report> {
  return call({ name: "run", target: checkedTarget(target), choices: checkedOptions("run", options) }, options);
}

/** Like `run`, but runs every interleaving of the statements that two requests send to the database. Needs `start`. */
export async function explore(target: string | URL | Target, options: ExploreOptions = {}): Promise<Report> {
  return call({ name: "explore", target: checkedTarget(target), choices: checkedOptions("explore", options) }, options);
}

/** Like `run`, but runs generated sequences of requests and faults, and shrinks one that fails. */
export async function fuzz(target: string | URL | Target, options: FuzzOptions = {}): Promise<Report> {
  return call({ name: "fuzz", target: checkedTarget(target), choices: checkedOptions("fuzz", options) }, options);
}

/** Sends traffic with duplicates and retries, measures rate and latency, and checks every request for harm. */
export async function load(target: string | URL | Target, options: LoadOptions = {}): Promise<LoadReport> {
  return call({ name: "load", target: checkedTarget(target), choices: checkedLoadOptions(options) }, options);
}

/**
 * Judges the history.ndjson of an earlier run again, or all parts in its report folder. It sends nothing, and writes
 * reports only with `reportDir`.
 */
export async function check(history: string | URL, options: CheckOptions = {}): Promise<Omit<Report, "reportDir">> {
  const path = checkedPath("history", history, "the path of a history.ndjson");
  return call({ name: "check", path, choices: checkedOptions("check", options) }, options);
}

/**
 * Joins the report folders of the shards of one run. A missing or killed shard makes the verdict inconclusive. The shards
 * of a load give a `LoadReport`: write `merge<LoadReport>(folders)`.
 */
export async function merge<Merged extends Report | LoadReport = Report>(
  folders: readonly (string | URL)[],
  options: MergeOptions = {},
): Promise<Merged> {
  return call({ name: "merge", folders: checkedFolders(folders), choices: checkedOptions("merge", options) }, options);
}

/** Returns its argument unchanged, so that the compiler checks the target's type. A run does the full validation. */
export function defineTarget(target: Target): Target {
  return target;
}
