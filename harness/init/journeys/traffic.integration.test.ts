import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { walletClient, walletsInPostgres } from "../../dev/testing/wallet-service.ts";
import { RecordingProxy } from "../../journeys/recordings/recording-proxy.ts";

const PASSWORD = "hunter2-Secret";
const COOKIE = "c00k1e-0f-the-browser";

/** Starts a server that records the paths of the requests that reach it. */
async function otherHost(): Promise<{ readonly url: string; readonly paths: readonly string[] }> {
  const paths: string[] = [];
  const server = createServer((request, response) => void response.end(String(paths.push(request.url ?? ""))));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, paths };
}

test("a HAR file and a recording give a file without their secrets, and no other host is copied or called", {
  timeout: 240_000,
}, async () => {
  const [other, recordedService] = [await otherHost(), await otherHost()];
  const entry = (url: string, body: object) => ({
    request: {
      method: "POST",
      url,
      headers: [{ name: "Cookie", value: `sid=${COOKIE}` }],
      postData: { text: JSON.stringify(body) },
    },
  });
  const entries = [
    entry(`${other.url}/collect`, { seen: "analytics" }),
    entry(`${recordedService.url}/exports`, { to: `${recordedService.url}/moved` }),
  ];
  const directory = await temporaryFiles({
    "package.json": "{}",
    "server.js": walletsInPostgres(join(PROJECT, "node_modules", "pg")),
    "test/client.mjs": walletClient(PASSWORD),
    "shop.har": JSON.stringify({ log: { entries } }),
  });
  const command = ["--record-command", `"${process.execPath}" test/client.mjs`];
  const chosen = ["--request", "POST /transfers"];
  const { code, stdout, stderr } = await idemproof(["init", "shop.har", "--yes", ...command, ...chosen], { directory });
  expect(code, stderr).toBe(0);
  const text = await readFile(join(directory, "target.yaml"), "utf8");
  const { callers, operations } = parse(text);
  expect(Object.values(callers.caller.setup), text).toMatchObject([
    { request: { path: "/register" } },
    { request: { path: "/login" }, value: "/data/accessToken" },
  ]);
  expect(Object.keys(operations)).toEqual(["transfers"]);
  expect(Object.keys(operations.transfers.setup)).toEqual(["wallet_id", "wallet_id_2", "send_deposits"]);
  expect(operations.transfers.request.body).toMatchObject({ from: "${wallet_id}" });
  expect(text).toMatch(/left out POST \/exports: it got 401/);
  for (const hidden of [PASSWORD, COOKIE, "analytics", "/collect", other.url])
    expect(text + stdout + stderr).not.toContain(hidden);
  expect([other.paths, recordedService.paths]).toEqual([[], []]);
});

test("traffic is never sent to a service that runs already", async () => {
  const { url, paths } = await otherHost();
  const directory = await temporaryFiles({ "a.http": `POST ${url}/orders` });
  const { code, stderr } = await idemproof(["init", "a.http", "--url", url, "--yes"], { directory });
  expect([code, paths]).toEqual([2, []]);
  expect(stderr).toContain("cannot use the URL of a running service");
});

test("the recording proxy refuses a request for another host", async () => {
  const [service, other] = [await otherHost(), await otherHost()];
  await using proxy = await RecordingProxy.open(new URL(service.url), 0);
  const statusOf = async (path: string) =>
    (await once(get(proxy.url, { path, agent: false }), "response"))[0].statusCode;
  expect([await statusOf(`${other.url}/collect`), await statusOf("/orders")]).toEqual([421, 200]);
  expect([service.paths, other.paths]).toEqual([["/orders"], []]);
});
