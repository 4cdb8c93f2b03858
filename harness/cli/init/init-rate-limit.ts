/** What `init` says about a rate limit of the service. */
import { upperName } from "../../detect/project/env-values.ts";
import type { ProjectFiles } from "../../detect/project/project-files.ts";
import { readVariables } from "../../detect/project/read-variables.ts";
import { RateLimit } from "../../detect/rate-limit.ts";

/** For one start of the service. */
export function rateLimitOf(files: ProjectFiles): RateLimit {
  const names = readVariables(files)
    .map(({ name }) => name)
    .filter((name) => /RATE_?LIMIT|THROTTL/.test(upperName(name)));
  return new RateLimit((line) => process.stderr.write(`${line}\n`), [...new Set(names)]);
}
