/** The commands that a failed run prints must survive spaces and quotes in its paths and routes. */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { expectValidCommands, ODD_NAME } from "../dev/testing/printed-commands.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

/** Charges again for each repeat, although it gets a key. */
const SERVER = `require("node:http").createServer(async (request, response) => {
  if (request.method === "POST") await fetch(process.env.BANK + "/charges", { method: "POST", body: '{"amount":5}' });
  response.end("{}");
}).listen(process.env.PORT);`;
const TARGET = {
  name: "shop",
  start: { command: "exec node server.js", env: { PORT: "${port}", BANK: "${dependency.bank}" }, ready: "GET /" },
  dependencies: { bank: { respond: { "POST /*": { body: {} } } } },
  journeys: { smoke: { file: "steps.yaml" } },
};
const STEPS = [
  { request: { path: "/o'clock", headers: { "idempotency-key": "first-key-1234" }, body: { amount: 5 } } },
];

test.each([
  ["run", ["--quick", "--no-minimise"], "report.md"],
  ["load", ["--rate", "5", "--duration", "1s", "--mix", "retries=90", "--lateness", "60s"], "load.md"],
  ["bench", ["--rate", "20", "--duration", "2s", "--lateness", "60s"], "bench.md"],
])("the commands of a failed %s %j are valid, and name files that exist", async (command, flags, page) => {
  const directory = await temporaryFiles({
    [`${ODD_NAME}.yaml`]: JSON.stringify(TARGET),
    "steps.yaml": JSON.stringify({ steps: STEPS }),
    "server.js": SERVER,
  });
  const given = [command, `${ODD_NAME}.yaml`, "--report-dir", ODD_NAME, ...flags];
  const ran = await idemproof(given, { directory, env: { IDEMPROOF_VERBOSE: "0" } });
  expect(ran.code, ran.stdout + ran.stderr).toBe(1);
  const markdown = await readFile(join(directory, ODD_NAME, page), "utf8");
  const words = await expectValidCommands([ran.stdout, ran.stderr, markdown].join("\n"));
  const paths = words.filter((word) => /Ann|\$shop/.test(word));
  expect(paths).not.toEqual([]);
  expect(paths.filter((path) => !existsSync(resolve(directory, path)))).toEqual([]);
});
