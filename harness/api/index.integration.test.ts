import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { idemproof, runProcess } from "../dev/testing/command.ts";
import { leftAfter, TEST_RUN } from "../dev/testing/processes.ts";
import { writeTargetFolder } from "../dev/testing/target-folder.ts";
import { type Report, run, type Target } from "./index.ts";

const SMALL = { quick: true, rounds: 1, only: ["retry-after-answer"] };
const CARD = "4242424242424242";

let cwd = "";
let server: Server;

/** A service in the caller's process. /orders honours keys, and every other path executes each request. */
beforeEach(async () => {
  cwd = await mkdtemp(join(tmpdir(), "idemproof-api-"));
  const rows: unknown[] = [];
  const keys = new Set<unknown>();
  server = createServer(async (request, response) => {
    response.setHeader("content-type", "application/json");
    if (request.method === "GET") return void response.end(JSON.stringify({ rows }));
    const body = await json(request);
    const key = request.headers["idempotency-key"];
    if (request.url === "/orders" && keys.has(key)) response.setHeader("idempotency-replayed", "true");
    else rows.push(body);
    keys.add(key);
    response.writeHead(201).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
});

afterEach(async () => {
  vi.unstubAllEnvs();
  server.close();
  await rm(cwd, { recursive: true, force: true });
});

function shop(fields: Readonly<Record<string, string>> = {}, path = "/orders"): Target {
  const body = { reference: "${operation}", amount: 1, ...fields };
  return {
    name: "shop",
    urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`],
    operations: { order: { request: { method: "POST", path, body }, success: [201], outcome: ["/amount"] } },
    effects: { http: "GET /ledger", rows: "/rows", columns: { operation: "/reference" } },
    contract: "strict",
  };
}

async function filesOf({ reportDir }: Report): Promise<string> {
  const names = (await readdir(reportDir)).filter((name) => name !== "logs");
  return (await Promise.all(names.map((name) => readFile(join(reportDir, name), "utf8")))).join("\n");
}

test("two runs at once share no folder, and each hides only its own secrets and personal data", async () => {
  vi.stubEnv("SHOP_NOTE", "note-of-ann");
  const [hiding, open] = await Promise.all([
    run({ ...shop({ note: "${env:SHOP_NOTE}", card: CARD }), redact: ["/card"] }, { ...SMALL, cwd }),
    run(shop({ note: "note-of-ann", card: CARD, typo: "${operatio}" }), { ...SMALL, cwd }),
  ]);
  expect(hiding).toMatchObject({ passed: true, warnings: [] });
  expect(open).toMatchObject({ passed: true, warnings: [expect.stringContaining("${operatio}")] });
  for (const value of ["note-of-ann", CARD]) {
    expect(await filesOf(hiding)).not.toContain(value);
    expect(await filesOf(open)).toContain(value);
  }
});

test("failing deliveries fail the call and the command, unless they are known", async () => {
  const paid = { webhook: "POST /hooks", id: "/id", body: { id: "${message}", reference: "${operation}" } };
  const target = { ...shop(), deliveries: { paid } };
  const report = await run(target, { ...SMALL, cwd, seed: 7 });
  expect(report).toMatchObject({ verdict: "fail", passed: false, deliveries: { verdict: "fail" } });
  expect(report.deliveries?.invariants.flatMap(({ violations }) => violations)[0]).toMatchObject({
    repeat: 'await run(target, { quick: true, rounds: 1, seed: 7, only: ["retry-after-answer"] })',
    replay: "",
  });
  await writeFile(join(cwd, "target.yaml"), JSON.stringify(target));
  const known = [join(report.reportDir, "deliveries", "report.json")];
  expect(await run("target.yaml", { ...SMALL, cwd, seed: 7, known })).toMatchObject({ verdict: "fail", passed: true });
  expect((await idemproof(["run", ".", "--quick", "--only", ...SMALL.only], { directory: cwd })).code).toBe(1);
});

test("a host that is not known as loopback is refused unless allowHost names it", async () => {
  // Another spelling of the address of this test's server.
  const url = new URL(`http://[::ffff:127.0.0.1]:${(server.address() as AddressInfo).port}`);
  const target = { ...shop(), urls: [url.origin] };
  await expect(run(target, { ...SMALL, cwd })).rejects.toThrow(/not on this machine.*option allowHost/s);
  expect(await readdir(cwd)).toEqual([]);
  // Scenarios are validated after hosts, so this error shows that the host was accepted.
  await expect(run(target, { cwd, allowHost: [url.hostname], only: ["nope"] })).rejects.toThrow("found nope");
});

function program(text: string, env: Readonly<Record<string, string>>): ReturnType<typeof runProcess> {
  const code = `import { run } from "${new URL("./index.js", import.meta.url)}"; const SMALL = ${JSON.stringify(SMALL)}; ${text}`;
  return runProcess(process.execPath, ["--input-type=module", "--eval", code], { directory: cwd, env });
}

test("a failing run in `node --eval` prints nothing, even on GitHub, and its replay line works", async () => {
  await writeFile(join(cwd, "target.yaml"), JSON.stringify(shop({}, "/careless")));
  const env = { GITHUB_ACTIONS: "true", GITHUB_STEP_SUMMARY: join(cwd, "summary.md"), npm_lifecycle_event: "start" };
  expect(await program('await run(".", { ...SMALL, reportDir: "out" })', env)).toEqual({
    code: 0,
    stdout: "",
    stderr: "",
  });
  expect(await readdir(cwd)).not.toContain("summary.md");
  const { invariants }: Report = JSON.parse(await readFile(join(cwd, "out", "report.json"), "utf8"));
  const line = `${invariants.flatMap(({ violations }) => violations)[0]?.replay} --times 1`;
  expect((await runProcess("sh", ["-c", line], { directory: cwd })).stdout).toContain("failed again in 1 of 1");
});

test.for([
  { when: "step", stop: "controller.abort()", stdout: "AbortError\n", withinMs: 0 },
  { when: "scenario", stop: "controller.abort()", stdout: "AbortError\n", withinMs: 0 },
  { when: "scenario", stop: "process.kill(process.pid, 'SIGKILL')", stdout: "", withinMs: 60_000 },
])("$stop at the first $when leaves nothing running", { tags: "linux" }, async ({ when, stop, stdout, withinMs }) => {
  const [mark, directory] = [randomUUID(), join(cwd, "tmp")];
  await mkdir(directory);
  await writeTargetFolder(cwd, {});
  const text = `const controller = new AbortController();
    const onProgress = ({ type }) => type === "${when}" && ${stop};
    await run(".", { ...SMALL, signal: controller.signal, onProgress }).catch(({ name }) => console.log(name));`;
  expect(await program(text, { [TEST_RUN]: mark, TMPDIR: directory })).toMatchObject({ stdout, stderr: "" });
  expect(await leftAfter(withinMs, { mark, directory })).toEqual([]);
});
