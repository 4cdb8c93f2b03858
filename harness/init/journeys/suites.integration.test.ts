// @module-tag linux
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { voucherFiles } from "../../dev/testing/voucher-project.ts";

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
