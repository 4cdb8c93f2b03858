// @module-tag linux
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { voucherFiles } from "../../dev/testing/voucher-project.ts";
import { until } from "../../service/until.ts";

const SUITE = `const { DB_HOST_TEST: host, DB_PORT_TEST: port, DB_USER_TEST: user, DB_NAME_TEST: database } = process.env;
  if (!database.includes("test")) throw new Error("this is no test database");
  if (process.env.COLOUR !== "blue") throw new Error("the shop has the wrong colour");
  await redeemOne(build(await inPostgres({ host, port, user, database })));`;

test("a failed init shows the first error of the suite, and its draft leads to a working file", async () => {
  const directory = await temporaryFiles(voucherFiles(SUITE));
  const init = (...args: string[]) =>
    idemproof(["init", "--yes", ...args], { directory, env: { IDEMPROOF_SUITE_KEY: "of-this-test" } });
  const text = (path: string) => readFile(join(directory, path), "utf8");
  const failed = await init("--record-command", "npm test");
  expect(failed.code, failed.stderr).toBe(2);
  expect(failed.stderr).toMatch(
    /its first error:\s+Error: the shop has the wrong colour\s+its whole output: \S+test\.log/,
  );
  expect(failed.stderr).not.toMatch(/so init tries|running the journey/);
  expect(await text(".idemproof/suites/test.log")).toContain("wrong colour");
  expect(await text("target.yaml")).toContain("suite: npm test");

  // Earlier releases wrote `command` into such a draft.
  await writeFile(join(directory, "target.yaml"), (await text("target.yaml")).replace("suite: npm", "command: npm"));
  await writeFile(join(directory, ".env.test"), "COLOUR=blue\nDB_PORT_TEST=5432\n");
  const { code, stderr } = await init("target.yaml");
  expect(code, stderr).toBe(0);
  expect(await text("target.yaml")).toContain("suite: npm test");
  expect(await text("test.routes.yaml")).toContain("POST /vouchers/:id/redeem: refused");
}, 300_000);

test.each([
  ["npm test", ["/failure", "/start", "/start", "/start", "/suite"]],
  ["node smoke.mjs", ["/failure", "/start", "/start"]],
])(
  "init --run with `%s` fails once for a named variable, and its run needs no further start",
  async (command, expected) => {
    const events: string[] = [];
    // The suite waits here until the service of the run has started.
    await using server = createServer(({ url = "" }, response) => {
      const isNext = () => url !== "/suite" || events.length >= 4;
      void until(isNext, 120_000, 50).then(() => response.end(String(events.push(url))));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const files = voucherFiles(`await redeemOne(build(await inPostgres())); await fetch("http://${address}/suite");`);
    const check = `await fetch("http://${address}/" + (process.env.SHOP_NAME ? "start" : "failure"));
    if (!process.env.SHOP_NAME) throw new Error("SHOP_NAME is required");\n`;
    const smoke =
      'await fetch(process.env.IDEMPROOF_URL + "/rpc/withdraw", { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });';

    const directory = await temporaryFiles({ ...files, "server.mjs": check + files["server.mjs"], "smoke.mjs": smoke });
    // With this variable, the reaper of the failed start once never ended.
    const env = { IDEMPROOF_SUITE_KEY: "of-this-test", NODE_V8_COVERAGE: await temporaryFiles() };
    const args = ["init", "--yes", "--run", "--bail", "--allow", address, "--record-command", command];
    const { code, stderr } = await idemproof(args, { directory, env });
    expect([code, events], stderr).toEqual([1, expected]);
  },
  300_000,
);
