import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { group, REFUSES } from "../../dev/testing/trial-sketch.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { saveSnapshots } from "./save-snapshots.ts";

const OLD = "POST /api/:id: [runs again, refused]\nlogs: []\n";
const TARGET = `name: clinic
start: { command: node server.js, env: { PORT: "\${port}" }, ready: GET / }
journeys: { smoke: { command: node smoke.js } }`;

test.each([
  [REFUSES, "logs: []\nPOST /api/payments: runs again\nPOST /api/patients: refused\n"],
  [{ wasSafe: "refused" } as const, OLD],
])("an update renames the routes of a former line, unless one has become unsafe: %j", async (facts, text) => {
  const directory = await temporaryFiles({ "target.yaml": TARGET, "smoke.routes.yaml": OLD });
  const groups = [
    group({}, { route: "POST /api/payments", formerRoute: "POST /api/:id" }),
    group({}, { route: "POST /api/patients", formerRoute: "POST /api/:id", ...facts }),
  ];
  await saveSnapshots(await readTarget(join(directory, "target.yaml")), groups, "only");
  expect(await readFile(join(directory, "smoke.routes.yaml"), "utf8")).toBe(text);
});
