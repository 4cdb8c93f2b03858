import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";

const EXAMPLES = join("targets", "examples");
const LIMIT = { timeout: 600_000 };

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-stripe-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

async function runEvents(file: string, name: string) {
  const args = ["run", `${file}#related`, "--quick", "--report-dir", join(directory, name)];
  const { code, stdout, stderr } = await idemproof(args);
  return { code, output: stderr + stdout };
}

/** Runs the example's first operation. `secret` replaces its webhook secret, and may add YAML keys. */
async function runWithSecret(name: string, secret: string) {
  const example = await readFile(join(EXAMPLES, "checkout", "target.yaml"), "utf8");
  const file = join(directory, `${name}.yaml`);
  const server = JSON.stringify(resolve(EXAMPLES, "checkout", "server.mjs"));
  const text = example.replace(/^ {2}subscribe:.*(?=^contract)/ms, "");
  await writeFile(file, text.replace("whsec_example", secret).replace("server.mjs", server));
  return runEvents(file, name);
}

test("a shop that skips stale events passes, and its history has no secret", LIMIT, async () => {
  const { code, output } = await runEvents(join(EXAMPLES, "checkout", "target.yaml"), "node");
  expect(code, output).toBe(0);
  const history = await readFile(join(directory, "node", "history.ndjson"), "utf8");
  for (const timing of ["before Stripe's response", "before the first commit", "of the setup", "twice at once"])
    expect(history).toContain(timing);
  expect(history).not.toContain("whsec_example");
});

test("a shop that fetches the current object with the Python SDK passes", { ...LIMIT, tags: "python" }, async () => {
  const { code, output } = await runEvents(join(EXAMPLES, "checkout-python", "target.yaml"), "python");
  expect(code, output).toBe(0);
  expect(output).toMatch(/watched .*credits/);
});

test("a shop that acts on none of the events does not pass", LIMIT, async () => {
  const { code, output } = await runWithSecret("ignored", "whsec_example, events: [charge.succeeded]");
  expect(code, output).toBe(3);
  expect(output).toContain("none changed a table");
});

test("a wrong secret makes the run inconclusive, with advice", LIMIT, async () => {
  const { code, output } = await runWithSecret("wrong-secret", "whsec_other");
  expect(code, output).toBe(3);
  expect(output).toContain("Check `route` and `secret`");
});
