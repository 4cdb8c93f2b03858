// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { Report } from "../../report/report.ts";

const KIT = new URL("../../dev/testing/studio-kit.js", import.meta.url);
/** Each route stores a reading of a sensor. Only `guarded` skips a reading that it has. */
const SERVER = `import { query, serve } from "${KIT}";
await query("create table if not exists readings (id serial primary key, sensor text, door text)");
const store = (rest) => ({ body }) => query("insert into readings (sensor, door) select $1::text, $2" + rest, body.sensor_id, body.door);
const IF_NEW = " where not exists (select from readings where sensor = $1)";
serve({ "POST /hook/open": store(""), "POST /hook/promised": store(""), "POST /hook/guarded": store(IF_NEW),
  "POST /api/signed": store(""), "POST /hook/signed": store("") }, async () => {});`;
const SMOKE = `for (const name of ["/hook/open", "/hook/promised", "/hook/guarded", "/api/signed", "/hook/signed"])
  await fetch(process.env.IDEMPROOF_URL + name, {
    method: "POST",
    headers: { "content-type": "application/json", ...(name.endsWith("signed") && { "x-signature": "5d41402a" }) },
    body: JSON.stringify({ sensor_id: name.replaceAll("/", ""), door: "shut" }),
  });`;

test("a path such as /hook, or a signature, alone asks about a repeat", { timeout: 300_000 }, async () => {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
  const target = {
    name: "sensors",
    start: { command: "exec node server.mjs", env, ready: "GET /health", replicas: 1 },
    journeys: { smoke: { command: "node smoke.mjs", environments: 1, routes: { "POST /hook/promised": "once" } } },
  };
  const files = { "target.yaml": JSON.stringify(target), "server.mjs": SERVER, "smoke.mjs": SMOKE };
  const directory = await temporaryFiles(files);
  const options = ["--quick", "--no-minimise", "--report-dir", "out", "--only", "retry-after-answer"];
  const { stdout, stderr } = await idemproof(["run", "target.yaml", ...options], { directory });
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  const failed = routes.flatMap(({ route, result }) => (result === "fail" ? route : []));
  expect(failed.sort(), stdout + stderr).toEqual(["POST /hook/promised", "POST /hook/signed"]);
  const asked = stdout.match(/(?<=POST )\S+(?= +there is one more row)/g);
  expect(asked?.sort(), stdout).toEqual(["/api/signed", "/hook/open"]);
});
