/** The target that a command line chooses: a target file, a name, a URL with its options, or the reference. */

import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { packageRoot } from "../package.ts";
import { type DirectOptions, directTarget } from "./direct-target.ts";
import { pathOfTarget } from "./named-target.ts";

export async function chosenTarget(path: string | undefined, options: DirectOptions = {}): Promise<DescribedTarget> {
  checkCombination(path, options);
  const target =
    options.url !== undefined
      ? await directTarget(options)
      : await readTarget(path === undefined ? join(packageRoot, "targets", "reference") : await pathOfTarget(path));
  warnAbout(target);
  return target;
}

export function warnAbout({ warnings = [] }: DescribedTarget): void {
  for (const warning of warnings) warn(`warning: ${withoutEnvironment(warning)}`);
}

const WITH_URL = ["request", "body", "header", "success", "outcome", "contract"] as const;

/** Refuses options that would have no effect. */
function checkCombination(path: string | undefined, options: DirectOptions): void {
  if (options.url !== undefined) {
    if (path === undefined) return;
    throw new Failure(
      "usage",
      `found both the target file ${path} and --url, expected one of them. A target file names a running target with \`urls\``,
    );
  }
  const given = WITH_URL.filter((name) => options[name] !== undefined).map((name) => `--${name}`);
  if (given.length === 0) return;
  throw new Failure(
    "usage",
    `found ${given.join(", ")} without --url, expected --url too. With a target file, write these settings into the file`,
  );
}
