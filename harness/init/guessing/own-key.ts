/**
 * Guesses the header for the service's own API key. Its value is the test secret that `init` put into the key's
 * variable.
 */

import type { Written } from "../../http/samples/sample.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import type { Headers } from "../../model/target/operation.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { OWN_KEY } from "../project/settings/variables.ts";

export function keyHeadersOf(env: Written, files: ProjectFiles): Headers {
  if (!Object.entries(env).some(([name, value]) => OWN_KEY.test(name) && value === TEST_SECRET)) return {};
  const [header] = files.find(/\bx[-_](api|auth|admin|access|merchant|client)[-_](key|token)\b/i)?.match ?? [];
  return header
    ? { [header.toLowerCase().replaceAll("_", "-")]: TEST_SECRET }
    : { authorization: `Bearer ${TEST_SECRET}` };
}
