import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { redirectWarnings } from "../../core/warning.ts";
import { fileWithDependencies } from "../../dev/testing/mocks.ts";
import type { Target } from "../../model/target/target.ts";
import { warnOfLiveKeys } from "./live-keys.ts";

const LIVE = "sk_live_madeup";

test("a warning names each place that gives the service a live key, once, and never the key", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-test-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, ".env"), `# OLD=${LIVE}\r\nexport IN_FILE="${LIVE}"\r\nREPLACED=${LIVE}\r\n`);
  vi.stubEnv("INHERITED", LIVE).stubEnv("REPLACED", LIVE);
  onTestFinished(() => void vi.unstubAllEnvs());
  const file = fileWithDependencies({}, { OWN: "rk_live_madeup", REPLACED: "sk_test_a", PUBLIC: "pk_live_madeup" });
  const warnings: string[] = [];
  using _redirect = redirectWarnings((text) => warnings.push(text));
  for (const _ of ["fault-free", "faulty"]) await warnOfLiveKeys({ file, directory } as Target);
  const places = "start.env.OWN, the variable INHERITED of this shell, IN_FILE in .env.";
  expect(warnings).toEqual([expect.stringContaining(`a live Stripe key from ${places}`)]);
  expect(warnings.join()).not.toContain("madeup");
});
