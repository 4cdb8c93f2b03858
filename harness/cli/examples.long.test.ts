import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";

const EXAMPLES = {
  express: [],
  fastapi: ["python"],
  django: ["python"],
  go: ["go"],
  "spring-boot": ["maven"],
};
const SCENARIOS = "duplicates-at-once,retry-after-answer,other-payload-after-completion,same-key-other-caller";

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-examples-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

describe.each(Object.entries(EXAMPLES))("the example for %s", (name, tags) => {
  test("keeps what its target file promises", { tags, timeout: 600_000 }, async () => {
    const folder = join(directory, name);
    const target = join("targets", "examples", name);
    const { code, stdout, stderr } = await idemproof([
      "run",
      target,
      ...["--quick", "--only", SCENARIOS, "--report-dir", folder],
    ]);
    expect(code, `${stderr}${stdout}`).toBe(0);
    expect(stdout).toContain("✓ at-most-one-effect");
  });
});
