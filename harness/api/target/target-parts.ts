/** A target can have deliveries and related messages beside its operations. They have other rules, so each part gets its own run. */

import { Failure } from "../../core/fail.ts";
import type { Source } from "../../model/run/replay-settings.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import type { PartFolder } from "../../report/parts/whole.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { chosenTarget, warnAbout, withRemote } from "./chosen-target.ts";
import type { DirectOptions } from "./direct-options.ts";
import { withoutCurl } from "./direct-target.ts";
import { pathOfTarget } from "./named-target.ts";
import { sourceOf } from "./target-source.ts";

export interface TargetPart {
  readonly target: DescribedTarget;
  /** Where a replay finds the target. Null for an object: any value in it may be a secret, so it is never stored. */
  readonly source: Source | null;
  /** Where its reports go, inside the report folder. */
  readonly folder?: PartFolder;
}

export type TargetParts = readonly [TargetPart, ...TargetPart[]];

/** `path` and `options` choose a target as a command line does. */
export async function partsAt(path: string | undefined, options: DirectOptions = {}): Promise<TargetParts> {
  const target = await chosenTarget(path, options);
  const file = path === undefined ? null : await pathOfTarget(path);
  return [{ target, source: sourceOf(target, path, await withoutCurl(options)) }, ...otherParts(target, file)];
}

/** Relative paths in the object start at `directory`. */
export function partsOfObject(description: unknown, directory = process.cwd()): TargetParts {
  const target = withRemote(parseTarget(description, directory, notATarget));
  warnAbout(target);
  return [{ target, source: null }, ...otherParts(target, null)];
}

function otherParts(target: DescribedTarget, file: string | null): readonly TargetPart[] {
  return laterPartsOf(target).map((part) => ({
    target: {
      ...parseTarget(target.written, target.directory, notATarget, part),
      ...(target.remote && { remote: { ...target.remote } }),
    },
    source: file === null ? null : { kind: "file", path: `${file}#${part}` },
    folder: part,
  }));
}

export function laterPartsOf({
  alsoHas,
  hasGroups,
  hasJourneys,
}: DescribedTarget): readonly ("deliveries" | "related" | "journeys")[] {
  return [
    ...(alsoHas ? [alsoHas] : []),
    ...(hasGroups ? (["related"] as const) : []),
    ...(hasJourneys ? (["journeys"] as const) : []),
  ];
}

function notATarget(mistakes: readonly { readonly message: string }[]): Failure {
  const lines = mistakes.map(({ message }) => `  ${message}`);
  return new Failure("usage", `the object does not describe a target:\n${lines.join("\n")}`);
}
