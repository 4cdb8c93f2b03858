/** Every Node.js process of a test loads this first. It logs each verdict for `retry-guard.ts`. */
import { appendFileSync, existsSync } from "node:fs";
import { verdicts } from "../../core/verdict-channel.ts";

export const VERDICTS = "IDEMPROOF_TEST_VERDICTS";

verdicts.subscribe((verdict) => {
  const path = process.env[VERDICTS] ?? "";
  if (existsSync(path)) appendFileSync(path, `${JSON.stringify(verdict)}\n`);
});
