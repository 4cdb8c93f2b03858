/** Resolves the target of a command line: a target file, a name, a URL with its options, or by default ./target.yaml. */

import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { type DirectOptions, isDirect, remoteOf } from "./direct-options.ts";
import { directTarget, withoutCurl } from "./direct-target.ts";
import { ownTarget, pathOfTarget } from "./named-target.ts";

export async function chosenTarget(path: string | undefined, options: DirectOptions = {}): Promise<DescribedTarget> {
  checkCombination(path, options);
  const target = isDirect(options)
    ? await directTarget(await withoutCurl(options))
    : await readTarget(await pathOfTarget(path ?? ownTarget()));
  warnAbout(target);
  return withRemote(target, options);
}

export function withRemote(target: DescribedTarget, options: DirectOptions = {}): DescribedTarget {
  if (target.file.start === undefined) return { remote: remoteOf(options), ...target };
  if (options.rateLimit === undefined) return target;
  throw new Failure(
    "usage",
    "found --rate-limit for a service that Idemproof starts, expected it only with --url or `urls`. Raise the limit in `start.env` instead",
  );
}

export function warnAbout({ warnings = [] }: DescribedTarget): void {
  for (const warning of warnings) warn(`warning: ${withoutEnvironment(warning)}`);
}

const WITH_URL = [
  "request",
  "body",
  "header",
  "otherUser",
  "otherCredential",
  "otherRequest",
  "invalid",
  "otherQuery",
  "success",
  "outcome",
  "volatile",
  "contract",
  "effects",
  "responsesOnly",
  "maxObjects",
] as const;

/** Refuses options that would have no effect. */
function checkCombination(path: string | undefined, options: DirectOptions): void {
  if (isDirect(options)) {
    if (path === undefined) return;
    throw new Failure(
      "usage",
      `found both the target file ${path} and ${options.url ? "--url" : "--curl"}, expected one of them. A target file names a running target with \`urls\``,
    );
  }
  const given = WITH_URL.filter((name) => options[name] !== undefined).map(
    (name) => `--${name.replace(/[A-Z]/, "-$&").toLowerCase()}`,
  );
  if (given.length === 0) return;
  throw new Failure(
    "usage",
    `found ${given.join(", ")} without --url, expected --url too. With a target file, write these settings into the file`,
  );
}
