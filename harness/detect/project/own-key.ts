/** A service that compares a header with a variable accepts the value that `init` gave that variable. */
import type { Headers } from "../../model/target/operation.ts";
import type { Written } from "../sample.ts";
import type { ProjectFiles } from "./project-files.ts";
import { TEST_SECRET } from "./variables.ts";

const OWN_KEY = /^((APP|ADMIN|SERVICE|INTERNAL)_)?(API|AUTH|ACCESS|ADMIN|BEARER)_?(KEY|TOKEN)S?$/;

export function keyHeadersOf(env: Written, files: ProjectFiles): Headers {
  if (!Object.entries(env).some(([name, value]) => OWN_KEY.test(name) && value === TEST_SECRET)) return {};
  return files.find(/x[-_]api[-_]key/i) ? { "x-api-key": TEST_SECRET } : { authorization: `Bearer ${TEST_SECRET}` };
}
