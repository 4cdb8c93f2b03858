/** The one whole run of `npm test`. CI hides all programs but Node.js from it, which shows that a run needs no others. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

test("the broken target check-then-act fails orders-of-equal-requests", async () => {
  const [directory, outside] = [await temporaryFiles(), await temporaryFiles()];
  const flags = ["--quick", "--seed", "7", "--only", "orders-of-equal-requests", "--report-dir", outside];
  const { code, stdout, stderr } = await idemproof(["run", "check-then-act", ...flags], { directory });
  expect(code, `${stderr}${stdout}`).toBe(1);
  expect(stdout).toContain("✗ at-most-one-effect");
  // The report folder is outside the working directory, so its path is absolute.
  expect(stdout).toContain(` again ${join(outside, "report.json")} `);
});
