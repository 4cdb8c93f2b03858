// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const LIMIT = { timeout: 300_000 };
const RUN = ["run", "target.yaml", "--quick", "--no-minimise", "--only"];

async function project(routes: string, env = {}, files = {}) {
  const target = `${stringify(studioTarget(routes, env, "voucher-desk"))}journeys.smoke.environments: 1\n`;
  const directory = await temporaryFiles({ "target.yaml": target, ...files });
  const exits = async (expected: number, ...words: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await idemproof(words, { directory });
    expect(code, stdout + stderr).toBe(expected);
    return stdout + stderr;
  };
  return { directory, exits };
}

test("a likely defect leads with its trace, and one command accepts the repeats of a run", LIMIT, async () => {
  const snapshot = { "smoke.routes.yaml": "POST /fees: runs again # ask Ann\nlogs: []\n" };
  const { directory, exits } = await project("/deposits,/fees,/vouchers/9/redeem", {}, snapshot);
  const run = [...RUN, "retry-after-answer,duplicates-at-once"];
  expect(await exits(3, ...run)).toMatch(
    /redeem runs again.*this sets vouchers.status.*has its effect again.*repair: .*without the work\.\n.*on 2 routes.*accept 2 later/s,
  );
  expect(await exits(0, "accept", "all", "later")).toMatch(/^not accepted: POST \/vouchers.* accept 1 later$/m);
  const saved = await readFile(join(directory, "smoke.routes.yaml"), "utf8");
  expect(saved).toContain("POST /fees: accepted # ask Ann\n");
  expect(saved).toContain("POST /deposits: accepted");
  expect(saved).not.toContain("/vouchers");
  await exits(0, "accept", "1", "later");
  await exits(0, ...run);
});

test.each([
  [{}, 3, "gets a 200 that differs from a replay"],
  [{ BROKEN: "1" }, 1, "but nothing was done"],
])("with %o, a 200 for another payload under a used key exits with %i", LIMIT, async (env, code, text) => {
  const { exits } = await project("/notes", env);
  expect(await exits(code, ...RUN, "each-field-changed")).toContain(text);
});
