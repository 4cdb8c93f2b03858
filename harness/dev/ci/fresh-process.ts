/**
 * Gives each test file the secrets and environment variables of a new process. The files of a Vitest worker share both,
 * and `init` sets variables. Without the reset, a test would depend on the files that ran before it.
 */
import { afterAll } from "vitest";
import { forgetSecrets } from "../../model/target/secrets.ts";

forgetSecrets();

const variables = { ...process.env };
afterAll(() => {
  for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
  Object.assign(process.env, variables);
});
