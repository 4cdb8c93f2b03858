/** Every Node.js process of a test loads this first. It logs each verdict with a violation for `retry-guard.ts`. */
import { appendFileSync, existsSync } from "node:fs";
import { onVerdict } from "../../core/verdict-channel.ts";

export const ACCUSATIONS = "IDEMPROOF_TEST_ACCUSATIONS";

onVerdict((verdict) => {
  const path = process.env[ACCUSATIONS] ?? "";
  if (verdict.violated.length > 0 && existsSync(path)) appendFileSync(path, `${JSON.stringify(verdict)}\n`);
});
