/** Writes the target file of limited-server.ts, which by default completes 40 orders a second. */
import { join } from "node:path";
import { writeTargetFolder } from "./target-folder.ts";

export const LIMITED_SERVER = `exec ${process.execPath} ${join(import.meta.dirname, "limited-server.js")}`;

/** `others` overrides top-level keys of the target file. Resolves to the path of the folder. */
export function writeLimitedTarget(folder: string, env: Record<string, string> = {}, others = {}): Promise<string> {
  const request = { method: "POST", path: "/orders", body: { amount: 1, reference: "${operation}" } };
  return writeTargetFolder(folder, {
    start: { command: LIMITED_SERVER, env: { PORT: "${port}", SLOTS: "2", ...env } },
    operations: { create: { request, success: [201], outcome: ["/amount"], baseline: { path: "/plain" } } },
    contract: { extends: "neutral", leaseMs: 1_000, mismatch: [422], inFlight: { answers: [409] } },
    ...others,
  });
}
