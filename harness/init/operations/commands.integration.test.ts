import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { Failure } from "../../core/fail.ts";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { parseTarget } from "../../target-file/target-file.ts";

const SERVICE =
  'require("node:http").createServer((_, response) => response.end()).listen(process.env.PORT, "127.0.0.1");';
const BILL = {
  setup: { lease: { request: { method: "PUT", path: "/leases/${operation}" } } },
  command: "node bill.js",
};

test("a partial file whose only operation is a command is completed", async () => {
  const start = { command: "exec node server.js", env: { DATA: "${scratch}/app.db" } };
  const directory = await temporaryFiles({
    "package.json": "{}",
    "server.js": SERVICE,
    "target.yaml": JSON.stringify({ start, operations: { bill: BILL } }),
  });
  const { code, stdout, stderr } = await idemproof(["init", "target.yaml", "--yes", "--skip-database-check"], {
    directory,
  });
  expect(code, stderr).toBe(0);
  expect(stdout).toContain("wrote target.yaml with 1 operation");
  const file = parse(await readFile(join(directory, "target.yaml"), "utf8"));
  expect(file.operations).toEqual({ bill: BILL });
  expect(file.start.ready).toMatch(/^GET /);
  parseTarget(file, directory, (mistakes) => new Failure("usage", JSON.stringify(mistakes)));
});
