import { join } from "node:path";
import { expect, test } from "vitest";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { Environment } from "../environment.ts";
import { STORES } from "../stores/list.ts";

const node = (script: string): string => `${process.execPath} -e '${script}'`;
const LOGS = "for word in one two three four five six seven eight nine ten; do echo loading $word; sleep 0.2; done";
const COMPUTES = node("for (const end = Date.now() + 2000; Date.now() < end; );");
const PG = JSON.stringify(import.meta.resolve("pg"));
const QUERIES = node(
  `import(${PG}).then((pg) => new pg.Pool({ connectionString: "\${postgres}" }).query("select pg_sleep(5)")).then(() => process.exit())`,
);
const REFUSES = node(
  `require("http").createServer((request, response) => {
    for (const end = Date.now() + 20; Date.now() < end; );
    console.log("GET", request.url, Math.random().toString(36).replace(/\\d/g, "x"));
    response.writeHead(404).end();
  }).listen(\${port})`,
);

/** The steps that were shown, and the message if the start failed. */
async function started(start: object): Promise<{ steps: string; failure?: string }> {
  const folder = await temporaryFiles({});
  const target = await readTarget(await writeTargetFolder(folder, { start: { replicas: 1, ...start } }));
  const steps: string[] = [];
  try {
    await using _ = await Environment.open(target, {
      stores: STORES,
      stage: "calm",
      usesLinks: false,
      logs: join(folder, "logs"),
      secrets: [],
      signal: new AbortController().signal,
      onStep: (step) => steps.push(step),
    });
    return { steps: steps.join("\n") };
  } catch (error) {
    return { steps: steps.join("\n"), failure: (error as Error).message };
  }
}

test("a replica that logs new lines gets more than its time, and its progress is shown", async () => {
  const { steps, failure } = await started({ command: `${LOGS}; ${misbehaving("none")}`, readyMs: 1_500 });
  expect(failure).toBeUndefined();
  expect(steps).toMatch(/replica 0 is starting: after \d s, it logged: loading/);
});

test("a silent step that computes gets more than its time", { tags: "linux" }, async () => {
  const { steps, failure } = await started({ prepare: COMPUTES, prepareMs: 1_000 });
  expect(failure).toBeUndefined();
  expect(steps).toContain("it uses the processor");
});

test("a migration that waits for a long statement gets more than its time", async () => {
  const { steps, failure } = await started({ migrate: QUERIES, prepareMs: 3_000 });
  expect(failure).toBeUndefined();
  expect(steps).toContain("its database runs: select pg_sleep");
});

test.each([
  ["tries a connection again", 'while sleep 0.3; do echo "$(date) try $((n += 1)): no database"; done # ${port}'],
  ["crashes in a loop", `while true; do ${node('throw new Error("no config")')}; done # \${port}`],
  ["refuses and logs each check", REFUSES],
])("a replica that %s gets no more time", async (_, command) => {
  const { failure } = await started({ command, readyMs: 3_000 });
  expect(failure).toMatch(/^replica 0 was not ready within 3000 ms \(start\.readyMs\): /);
});

test("a step that makes progress for ever ends at the hard limit", { tags: "linux" }, async () => {
  const { failure } = await started({ prepare: "while true; do :; done", prepareMs: 200 });
  expect(failure).toMatch(/within 200 ms \(start\.prepareMs\), nor in \d+ s more, although it still made progress/);
});
