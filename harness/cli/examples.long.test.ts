import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";

const EXAMPLES = {
  express: ["npm", "--version"],
  fastapi: ["python3", "-m", "venv", "--help"],
  django: ["python3", "-m", "venv", "--help"],
  go: ["go", "version"],
  "spring-boot": ["mvn", "--version"],
};
const SCENARIOS = "duplicates-at-once,retry-after-answer,other-payload-after-completion,same-key-other-caller";

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-examples-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

describe.each(Object.entries(EXAMPLES))("the example for %s", (name, [tool = "", ...args]) => {
  test.skipIf(!isInstalled(tool, args))(
    `keeps what its target file promises (needs ${tool})`,
    async () => {
      const folder = join(directory, name);
      const target = join("targets", "examples", name);
      const { code, stdout, stderr } = await idemproof([
        "run",
        target,
        ...["--quick", "--only", SCENARIOS, "--report-dir", folder],
      ]);
      expect(code, `${stderr}${stdout}`).toBe(0);
      expect(stdout).toContain("✓ at-most-one-effect");
    },
    600_000,
  );
});

function isInstalled(tool: string, args: readonly string[]): boolean {
  try {
    execFileSync(tool, [...args], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}
