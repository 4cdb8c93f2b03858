/** What `init` says about a rate limit of the service. */

import { RateLimit } from "../../detect/rate-limit.ts";
import type { ProjectFiles } from "../../detect/source/project-files.ts";
import { upperName } from "../project/settings/env-values.ts";
import { readVariables } from "../project/settings/read-variables.ts";

/** For one start of the service. */
export function rateLimitOf(files: ProjectFiles): RateLimit {
  const names = readVariables(files)
    .map(({ name }) => name)
    .filter((name) => /RATE_?LIMIT|THROTTL/.test(upperName(name)));
  return new RateLimit((line) => process.stderr.write(`${line}\n`), [...new Set(names)]);
}
