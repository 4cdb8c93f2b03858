/** Reports the service's rate limit during `init`, and finds the variables that may raise it. */

import { RateLimit } from "../../detect/rate-limit.ts";
import type { ProjectFiles } from "../../detect/source/project-files.ts";
import { upperName } from "../project/settings/env-values.ts";
import { readVariables } from "../project/settings/read-variables.ts";

/** Creates the rate-limit state for one start of the service. */
export function rateLimitOf(files: ProjectFiles): RateLimit {
  return new RateLimit((line) => process.stderr.write(`${line}\n`), rateLimitVariables(files));
}

export function rateLimitVariables(files: ProjectFiles): string[] {
  const names = readVariables(files)
    .map(({ name }) => name)
    .filter((name) => /RATE_?LIMIT|THROTTL|MAX_REQUESTS|REQUESTS_PER/.test(upperName(name)));
  return [...new Set(names)];
}
