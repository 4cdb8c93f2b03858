/** A run writes a script, which fails until the service is repaired. */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readdir, readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { SCRIPT_MARK } from "../report/reported-script.ts";

const LIMIT = { timeout: 300_000 };
const CREDENTIAL = "Bearer hidden-from-scripts";

/** An order service in memory. While it is broken, a repeat hides a second order, and another payload spoils the key. */
async function orderService() {
  const state = { isBroken: true };
  const [orders, keys] = [[] as object[], new Map<unknown, { sent: string; order: object }>()];
  const server = createServer(async (request, response) => {
    response.setHeader("content-type", "application/json");
    if (request.method === "GET") return void response.end(JSON.stringify(orders));
    const body = (await json(request)) as object;
    const [key, sent, order] = [
      request.headers["idempotency-key"],
      JSON.stringify(body),
      { ...body, id: randomUUID() },
    ];
    const first = keys.get(key) ?? { sent, order };
    if (!keys.has(key) || state.isBroken) orders.push(order);
    keys.set(key, first.sent !== sent && state.isBroken ? { ...first, sent: "" } : first);
    response.writeHead(first.sent === sent ? 201 : 422).end(JSON.stringify(first.order));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { state, url, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

async function expectRedThenGreen(
  service: Awaited<ReturnType<typeof orderService>>,
  directory: string,
  output: string,
) {
  const [name = ""] = (await readdir(join(directory, "out"))).filter((one) => one.startsWith("reproduce-"));
  expect(output).toContain(`node out/${name} URL`);
  const file = join(directory, "out", name);
  expect(await readFile(file, "utf8")).not.toContain("hidden-from-scripts");
  const env = Object.fromEntries((output.match(/\w+(?==…)/g) ?? []).map((variable) => [variable, CREDENTIAL]));
  const run = () => promisify(execFile)(process.execPath, [file, service.url], { env });
  await expect(run()).rejects.toMatchObject({ code: 1, stdout: expect.stringContaining("FAIL") });
  service.state.isBroken = false;
  expect((await run()).stdout).toContain("PASS");
}

test("the script of a run at a URL finds a hidden duplicate in the list", LIMIT, async () => {
  await using service = await orderService();
  const directory = await temporaryFiles({});
  const curl = `curl ${service.url}/orders -H 'Authorization: ${CREDENTIAL}' --json '{"amount":1999,"note":"first order"}'`;
  const flags = "--quick --contract neutral --only retry-after-answer --report-dir out".split(" ");
  const ran = await idemproof(["run", "--curl", curl, "--effects", "GET /orders", ...flags], { directory });
  await expectRedThenGreen(service, directory, ran.stdout + ran.stderr);
});

test("the script of a journey shows a stored refusal", LIMIT, async () => {
  await using service = await orderService();
  const target = JSON.stringify(studioTarget("stored-refusal", { BROKEN: "1" }, "teller"));
  const directory = await temporaryFiles({ "target.yaml": target });
  const ran = await idemproof("run target.yaml --quick --only each-field-changed --report-dir out".split(" "), {
    directory,
    env: { IDEMPROOF_NO_MINIMISE: "" },
  });
  const summary = JSON.parse(await readFile(join(directory, "out/summary.json"), "utf8"));
  expect(summary.findings[0].repair.id).toBe("refusal-keeps-record");
  expect(summary.findings[0].script).toEqual({ file: "reproduce-1.mjs", variables: [], urls: 1 });
  // The history holds the try, so a later command offers the script without a service.
  expect((await idemproof(["check", "out/history.ndjson", "--json"], { directory })).stdout).toContain(SCRIPT_MARK);
  await expectRedThenGreen(service, directory, ran.stdout);
});
