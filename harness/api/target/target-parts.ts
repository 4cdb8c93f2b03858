/**
 * Splits a target into parts, such as operations, deliveries, and related messages. Each part has different rules, so
 * it gets its own run.
 */

import { Failure } from "../../core/fail.ts";
import type { Source } from "../../model/run/replay-settings.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import type { PartFolder } from "../../report/parts/whole.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { chosenTarget, warnAbout, withRemote } from "./chosen-target.ts";
import { type DirectOptions, isDirect } from "./direct-options.ts";
import { withoutCurl } from "./direct-target.ts";
import { ownTarget, pathOfTarget } from "./named-target.ts";
import { sourceOf } from "./target-source.ts";

export interface TargetPart {
  readonly target: DescribedTarget;
  /**
   * Where a replay finds the target. Null if the target was passed as an object, which is never stored because it may
   * contain secrets.
   */
  readonly source: Source | null;
  /** The subfolder of the report folder that gets this part's reports. */
  readonly folder?: PartFolder;
}

export type TargetParts = readonly [TargetPart, ...TargetPart[]];

/** Loads the target that the command line's argument and `options` select, and splits it into parts. */
export async function partsAt(given: string | undefined, options: DirectOptions = {}): Promise<TargetParts> {
  const target = await chosenTarget(given, options);
  const path = isDirect(options) ? undefined : (given ?? ownTarget());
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
