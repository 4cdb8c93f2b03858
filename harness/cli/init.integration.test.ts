// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

/** In this project, a charge passes its key on to the bank, but a payout does not. */
const PROJECT = {
  "package.json": '{ "name": "broken-payouts", "scripts": { "start": "node server.js" } }',
  "server.js": `
require("node:http").createServer(async ({ method, url, headers }, response) => {
  const key = url === "/charges" ? { "idempotency-key": headers["idempotency-key"] ?? "" } : {};
  const call = url === "/login" ? [process.env.MAIL_URL + "/me", { method: "POST" }] : [process.env.BANK_URL + url, { method, headers: key }];
  if (method === "POST" && url.includes("/no/")) response.statusCode = 404;
  else if (method === "POST") response.statusCode = await fetch(...call).then(({ status }) => status, () => 503);
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`,
  "client.mjs": `
for (const path of ["/login", "/charges", "/payouts"])
  await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers: path === "/login" ? {} : { "idempotency-key": crypto.randomUUID() } });`,
};
const INIT = ["init", "--yes", "--skip-database-check", "--env", "DATABASE_URL=", "--run", "--record-command"];
const LIMIT = { timeout: 300_000 };

test(
  "init --run reaches a failure with one start and one recording, before the clean plays of a sign-in",
  LIMIT,
  async () => {
    const directory = await temporaryFiles(PROJECT);
    const { code, stdout, stderr } = await idemproof([...INIT, "node client.mjs", "--bail", "--json", "--verbose"], {
      directory,
    });
    expect(code, stderr).toBe(1);
    const { routes = [] }: Report = JSON.parse(stdout);
    expect(routes.flatMap(({ route, result }) => (result === "fail" ? route : []))).toEqual(["POST /payouts"]);
    expect(stderr.match(/^starting the replicas|^recording client$/gm), stderr).toHaveLength(2);
    expect(stderr).toMatch(
      /held duplicates: POST \/charges\n\d+ % done.*, about \d+ \w+ left: baselines: POST \/payouts/,
    );
    expect(stderr).not.toContain("baselines: POST /login");
    expect(stderr).toMatch(/the time of each phase:\n.* start\n.* recording\n.* baselines\n/);
    const { dependencies } = parse(await readFile(join(directory, "target.yaml"), "utf8"));
    expect([dependencies.bank.key, dependencies.mail.key]).toEqual([{ header: "Idempotency-Key" }, undefined]);
  },
);

test("init --run with a failing test leaves a draft, and runs nothing", LIMIT, async () => {
  const { code, stdout, stderr } = await idemproof([...INIT, "exit 7"], { directory: await temporaryFiles(PROJECT) });
  expect([code, stdout, stderr]).toEqual([2, "", expect.stringMatching(/exit code 7.*wrote a draft/s)]);
});

test("an option of the run needs --run", async () => {
  const { code, stderr } = await idemproof(["init", "--bail"], { directory: await temporaryFiles({}) });
  expect([code, stderr]).toEqual([2, expect.stringContaining("found --bail without --run")]);
});
