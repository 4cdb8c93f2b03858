/** Runs small test files with the project's configuration of vitest, on a PATH with only Node.js. */
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, runProcess } from "../testing/command.ts";
import { FIXTURES } from "../testing/released-files.ts";
import { temporaryFiles } from "../testing/temporary-files.ts";
import { readCosts } from "./test-costs.ts";
import { leftOutOf } from "./test-turns.ts";

const urlOf = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);

async function vitest(files: Readonly<Record<string, string>>, skips = "", seed = "") {
  const directory = await temporaryFiles({ "package.json": '{"type":"module"}', ...files });
  symlinkSync(join(PROJECT, "node_modules"), join(directory, "node_modules"));
  const env = {
    IDEMPROOF_CI_RESULTS: join(directory, "results"),
    IDEMPROOF_TEST_SKIPS: skips,
    IDEMPROOF_CI_SEED: seed,
    NODE_OPTIONS: "",
  };
  const mode = seed === "" ? [] : ["--mode", "long"];
  const options = ["--root", directory, "--config", join(PROJECT, "vitest.config.ts"), "--maxWorkers=1", "--retry=1"];
  const args = ["node", join(PROJECT, "node_modules/vitest/vitest.mjs"), "run", "--no-cache", ...options, ...mode];
  const ran = await runProcess(join(PROJECT, ".ci/only-node.sh"), args, { env });
  expect(ran.stdout, ran.stderr).toContain("Tests");
  const lines = readFileSync(env.IDEMPROOF_CI_RESULTS, "utf8").trim().split("\n").sort();
  expect(lines).toContainEqual(expect.stringMatching(/^file \d+ dist/));
  return { ...ran, results: lines.filter((line) => !line.startsWith("file ")) };
}

/** Returns the source of a flaky test. It runs `action` and fails, but would pass on a retry. */
const flaky = (action: string, options = "{}"): string => `
  import { test } from "vitest";
  import { idemproof } from ${urlOf("../testing/command.js")};
  import { judge } from ${urlOf("../../operations/judge/judge.js")};
  import { invariants } from ${urlOf("../../operations/judge/invariants/list.js")};
  import { readHistory } from ${urlOf("../../history/read-history.js")};
  const at = (name) => import.meta.dirname + "/" + name;
  let tries = 0;
  test("it", ${options}, async () => { if (tries++ === 0) { ${action}; throw new Error("first try"); } });`;

test("a test is retried and named, unless a judge in any process accused a correct target or came to a decision", async () => {
  const history = (name: string) => readFileSync(join(FIXTURES, "9567da2", name, "history.ndjson"), "utf8");
  const { code, results } = await vitest({
    "dist/zoo": history("known"),
    "dist/correct": history("known").replaceAll("no-fingerprint", "shop"),
    "dist/client": history("client"),
    "dist/unfinished": history("known").split("\n").slice(0, 2).join("\n"),
    "dist/child.test.js": flaky('await idemproof(["check", at("correct")])'),
    "dist/client.test.js": flaky('await idemproof(["check", at("client")])'),
    "dist/own-retry.test.js": flaky('judge(await readHistory(at("correct")), invariants)', "{ retry: 3 }"),
    "dist/report.test.js": flaky("").replace('"it"', '"it hides secrets"'),
    "dist/sandbox.test.js": flaky(""),
    "dist/stalled.test.js": flaky(""),
    "dist/undecided.test.js": flaky('judge(await readHistory(at("unfinished")), invariants)'),
    "dist/zoo.test.js": flaky('judge(await readHistory(at("zoo")), invariants)'),
  });
  expect(results).toEqual([
    expect.stringContaining("failed dist/child.test.js > it: not retried, shop was accused by"),
    expect.stringContaining("failed dist/client.test.js > it: not retried"),
    expect.stringContaining("failed dist/own-retry.test.js > it: not retried, shop was accused by"),
    "failed dist/report.test.js > it hides secrets: not retried, it is a safety test",
    "failed dist/sandbox.test.js > it: not retried, it is a safety test",
    "failed dist/zoo.test.js > it: not retried, the verdict on no-fingerprint was not inconclusive",
    "passed dist/stalled.test.js > it",
    "passed dist/undecided.test.js > it",
    "retried dist/stalled.test.js > it: first try",
    "retried dist/undecided.test.js > it: first try",
  ]);
  expect(code).toBe(1);
});

const HIDDEN = ["mysql", "redis", "rabbitmq", "chromium", "go", "toxiproxy"];
const NEEDY = {
  // The tag is written in two parts, or vitest would apply it to this file.
  "dist/file.test.js": `// @module${"-tag"} mysql
    import { beforeAll, test } from "vitest";
    beforeAll(() => { throw new Error("no server"); });
    test("it", () => {});`,
  "dist/tests.test.js": `import { test } from "vitest";
    test("plain", () => {});
    test.skip("without a need", () => {});
    for (const tags of ${JSON.stringify([...HIDDEN, "docker"])}) test(tags, { tags }, () => {});`,
};

test("a test whose need is missing is skipped, and the last line says what to install", async () => {
  const { code, stdout, results } = await vitest(NEEDY);
  expect(stdout.trim().split("\n").at(-1)).toMatch(/^To run 8 skipped tests: install mariadb-server.*install Go/);
  expect(results.filter((line) => !line.startsWith("skipped"))).toEqual(["passed dist/tests.test.js > plain"]);
  expect(code).toBe(0);
});

test("where every test must run, a skip fails, unless another step runs the test", async () => {
  const { code, results } = await vitest(NEEDY, "fail");
  expect(results.filter((line) => !line.startsWith("failed"))).toEqual(["passed dist/tests.test.js > plain"]);
  expect(results).toHaveLength(9);
  expect(code).toBe(1);
});

test("a test whose turn it is not is named as left out, and a new test and a new file run", async () => {
  const isInSuite = (name: string): boolean => name.split(" > ").length === 2;
  const leftOut = [...leftOutOf(readCosts(PROJECT), 7)];
  const [path = "", names = []] = leftOut.find(([one, all]) => one.includes(".long.") && all.some(isInSuite)) ?? [];
  const name = names.find(isInSuite) ?? "";
  const [suite, title] = name.split(" > ").map((part) => JSON.stringify(part));
  const file = `import { describe, test } from "vitest"; describe(${suite}, () => { test(${title}, () => {}); });`;
  const files = { [path]: `${file} test("new", () => {});`, "dist/added.long.test.js": file };
  const { code, results } = await vitest(files, "fail", "7");
  expect(results).toEqual([
    `left ${path}: 1 of 2 tests`,
    `passed dist/added.long.test.js > ${name}`,
    `passed ${path} > new`,
  ]);
  expect(code).toBe(0);
});
