import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { reportSchema } from "../../report/report.ts";

const root = mkdtempSync(join(tmpdir(), "idemproof-clients-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const POST = `const post = (key = crypto.randomUUID()) =>
  fetch(process.env.API_URL + "/charges", { method: "POST", headers: { "idempotency-key": key }, body: "{}" });`;
const FAULT_FREE = ["--only", "undisturbed"];

async function judged(code: string, args: readonly string[], file?: string) {
  const directory = mkdtempSync(join(root, "a client "));
  writeFileSync(join(directory, "pay.mjs"), `${POST}\n${code}`);
  if (file !== undefined) writeFileSync(join(directory, "client.yaml"), file);
  const words = ["client", ...(file === undefined ? [] : ["client.yaml"]), ...args, "--", "node", "pay.mjs"];
  const ran = await idemproof(words, { directory, env: { TOKEN: "very-secret-token" } });
  return { ...ran, reports: join(directory, "reports", "latest") };
}

test("without a file, a program that stores its key in its folder survives a kill", async () => {
  const code = `import fs from "node:fs";
    if (!fs.existsSync("key")) fs.writeFileSync("key", crypto.randomUUID());
    await post(fs.readFileSync("key", "utf8"));
    fs.rmSync("key");`;
  expect(await judged(code, ["--only", "client-killed"])).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/one-key-per-operation +2 checked/),
  });
});

test("a lost key fails the run, and the stored history gives the same report unless it is damaged", async () => {
  const { code, stdout, reports } = await judged("await post();", ["--only", "client-killed", "--json"]);
  expect(code).toBe(1);
  expect(reportSchema.parse(JSON.parse(stdout)).causes).toMatchObject([{ harm: "twice" }]);
  expect(stdout).toContain("The program must store the key");
  const history = join(reports, "history.ndjson");
  expect(await idemproof(["check", history, "--json"])).toMatchObject({ code: 1, stdout });
  writeFileSync(history, readFileSync(history, "utf8").replace(/.*kill-after-effect.*\n/, ""));
  expect(await idemproof(["check", history])).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("damaged or missing"),
  });
});

test("a client may ask for its order instead of sending it again", async () => {
  const program = `const order = crypto.randomUUID();
    const url = process.env.API_URL + "/orders";
    const sent = await fetch(url, { method: "POST", headers: { "idempotency-key": crypto.randomUUID() }, body: JSON.stringify({ order }) });
    process.exit(sent.ok || (await fetch(url + "?order=" + order)).ok ? 0 : 1);`;
  expect((await judged(program, ["--only", "still-in-progress"], "outcome: { exit: { 1: failed } }")).code).toBe(0);
});

test("in a batch, a refusal also hits the first operation, and a kill the last", async () => {
  const program = "await post(); process.exit((await post(process.env.IDEMPROOF_OPERATION)).ok ? 0 : 1);";
  const { stdout } = await judged(program, ["--only", "refused,client-killed"], "outcome: { exit: { 0: succeeded } }");
  expect(stdout).toMatch(/✗ refused +outcome-is-told\n +✗ client-killed +one-key-per-operation/);
});

test("a history of format 1 is still judged", async () => {
  const history = join(PROJECT, "harness/dev/testing/fixtures/format-1/client/history.ndjson");
  expect(await idemproof(["check", history])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("✗ one-key-per-operation"),
  });
});

test.each([
  ["never ends", "setInterval(() => {}, 1000);", ["--timeout", "1s"], 3, "hung: for 1 s"],
  [
    "sends 10,000 requests",
    "for (let i = 0; i < 10000; i++) await (await post()).text();",
    [],
    3,
    "more than 1000 requests",
  ],
  ["sends nothing", "", [], 3, "sent no operation"],
  ["does not start", "throw new Error('no database');", [], 2, "no database"],
  ["fails without a fault", "await post(); process.exit(1);", [], 3, "describe them under `success`"],
])("for a client that %s, the command ends and says so", async (_, program, args, exitCode, words) => {
  const { code, stdout, stderr } = await judged(program, args);
  expect(stdout + stderr).toContain(words);
  expect(code).toBe(exitCode);
});

test("the outcome can come from the output, and silence is no pass", async () => {
  const file = "outcome: { output: { succeeded: paid, failed: not paid } }";
  expect(
    (await judged('console.log((await post()).ok ? "paid" : "not paid");', ["--only", "refused"], file)).code,
  ).toBe(0);
  expect(await judged("await post();", FAULT_FREE, file)).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("printed nothing"),
  });
});

test("a client reaches a token endpoint and its own responses over TLS, and its secret stays out of all files", async () => {
  const file = `
tls: true
addresses: [auth]
env: { AUTH: "https://localhost:\${port.auth}", SECRET: "\${env:TOKEN}" }
paths: { POST /oauth/*: { body: { access_token: abc } } }
answers: { success: { status: 202, headers: { X-Key: "\${key}" }, body: { payment: "\${id}" } } }`;
  const program = `import assert from "node:assert";
    console.log(process.env.SECRET);
    assert.equal((await (await fetch(process.env.AUTH + "/oauth/token", { method: "POST" })).json()).access_token, "abc");
    const key = process.env.SECRET + crypto.randomUUID();
    const answer = await post(key);
    assert.deepEqual([answer.status, answer.headers.get("x-key")], [202, key]);
    assert.match((await answer.json()).payment, /^ch_/);`;
  const { code, stdout, reports } = await judged(program, FAULT_FREE, file);
  expect(code, stdout).toBe(0);
  const files = readdirSync(reports, { recursive: true, encoding: "utf8" }).filter((name) => name.includes("."));
  expect(files.map((name) => readFileSync(join(reports, name), "utf8")).join()).not.toContain("very-secret");
});

test("a key is text on the page, and a lower level lets the run pass", async () => {
  const { code, reports } = await judged(
    'await post("<img/src=x>");',
    FAULT_FREE,
    "levels: { one-operation-per-key: should, key-is-unguessable: info }",
  );
  const page = readFileSync(join(reports, "report.html"), "utf8");
  expect([code, page.includes("&lt;img"), page.includes("<img")]).toEqual([0, true, false]);
});

test("every mistake of a client file is named with its line", async () => {
  const { code, stderr } = await judged(
    "",
    [],
    "comand: x\nkey: { header: a, body: /b }\ncontract: stripe\noperation: { path: '(' }",
  );
  expect(code).toBe(2);
  expect(stderr).toMatch(
    /:1:1: .*command.*\n.*:2:6: .*exactly one of header.*\n.*:3:\d+: .*stripe-v1.*\n.*:4:\d+: .*regular expression/,
  );
});
