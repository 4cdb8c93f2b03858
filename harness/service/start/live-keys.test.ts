import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { fileWithDependencies } from "../../dev/testing/mocks.ts";
import type { Target } from "../../model/target/target.ts";
import { checkLiveKeys } from "./live-keys.ts";

const LIVE = "sk_live_madeup";

test("a live key that can reach Stripe is refused with each of its places, and never shown", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-test-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, ".env"), `# OLD=${LIVE}\r\nexport IN_FILE="${LIVE}"\r\nREPLACED=${LIVE}\r\n`);
  vi.stubEnv("INHERITED", LIVE).stubEnv("REPLACED", LIVE);
  onTestFinished(() => void vi.unstubAllEnvs());
  const file = fileWithDependencies({}, { OWN: "rk_live_madeup", REPLACED: "sk_test_a", PUBLIC: "pk_live_madeup" });
  const refusal = (sandbox: unknown) =>
    checkLiveKeys({ file: { ...file, start: { ...file.start, sandbox } }, directory } as Target).then(() => "", String);
  const places = "start.env.OWN, the variable INHERITED of this shell, IN_FILE in .env,";
  expect(await refusal(false)).toContain(`a live Stripe key from ${places} and start.sandbox is false`);
  expect(await refusal(false)).not.toContain("madeup");
  expect(await refusal({ allow: ["*:443"] })).toContain("start.sandbox.allow has *:443");
  expect([await refusal(true), await refusal({ allow: ["localhost:443"] })]).toEqual(["", ""]);
});
