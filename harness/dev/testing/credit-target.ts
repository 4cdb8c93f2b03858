/** Writes the target file of `credit-server.ts`: the minimal one, without `effects`. */
import { join } from "node:path";
import { writeTargetFolder } from "./target-folder.ts";

const SERVER = join(import.meta.dirname, "credit-server.js");

/** `env` has the server's environment variables. `others` has further keys of the target file. */
export function writeCreditTarget(folder: string, env: Record<string, string>, others: object = {}): Promise<string> {
  const { EFFECT = "credit" } = env;
  const provider =
    EFFECT === "charge" ? { preset: "stripe" } : { respond: { "POST /send": { status: 202, body: {} } } };
  const calls = !EFFECT.startsWith("credit");
  const request = { method: "POST", path: "/orders", body: { amount: 1999, reference: "${operation}" } };
  return writeTargetFolder(folder, {
    start: {
      command: `exec ${process.execPath} ${SERVER}`,
      env: {
        ...{ PORT: "${port}", DATABASE_URL: "${postgres}" },
        ...(calls && { DEPENDENCY: "${dependency.provider}" }),
        ...env,
      },
    },
    operations: { create: { request, success: [201], outcome: ["/amount"] } },
    contract: { extends: "neutral", fingerprint: "none" },
    effects: undefined,
    tables: { undecided: "inconclusive" },
    ...(calls && { dependencies: { provider } }),
    ...others,
  });
}
