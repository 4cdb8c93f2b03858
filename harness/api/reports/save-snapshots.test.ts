import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { group, REFUSES } from "../../dev/testing/trial-sketch.ts";
import { observedSnapshot } from "../../model/run/observed-snapshot.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { parseSnapshot } from "../../target-file/route-snapshot.ts";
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
    group({}, { route: "POST /api/payments", alias: "POST /api/:id" }),
    group({}, { route: "POST /api/patients", alias: "POST /api/:id", ...facts }),
  ];
  await saveSnapshots(await readTarget(join(directory, "target.yaml")), groups, "only");
  expect(await readFile(join(directory, "smoke.routes.yaml"), "utf8")).toBe(text);
});

const REPLAY = { route: "POST /pay", repeat: { effect: "same-response", status: 201, firstStatus: 201 } } as const;

async function updated(old: string, groups: readonly RouteGroup[]): Promise<string> {
  const directory = await temporaryFiles({ "target.yaml": TARGET, "smoke.routes.yaml": old });
  await saveSnapshots(await readTarget(join(directory, "target.yaml")), groups, "only");
  return readFile(join(directory, "smoke.routes.yaml"), "utf8");
}

test.each([
  ["same response", {}, "same response and status"],
  ["refused", { savedRepeat: "refused" } as const, "refused"],
])("an update of `%s` adds the status of a replay, but answers no question", async (was, facts, now) => {
  const text = await updated(`POST /pay: ${was}\nlogs: []\n`, [group({}, { ...REPLAY, ...facts })]);
  expect(text).toBe(`POST /pay: ${now}\nlogs: []\n`);
});

test("the observed snapshot is what an update writes and reads back", async () => {
  const step = { name: "pay", route: "POST /pay", outcome: "refused", bookings: [] } as const;
  const states = [{ after: ["pay"], values: [], steps: [step, { ...step, name: "ship", isExtra: true } as const] }];
  const objects = [{ object: "orders", states, requests: 1, ms: 1 }];
  const groups = [group({}, { ...REPLAY, objects }), group({}, { route: "POST /pay", ...REFUSES })];
  const read = parseSnapshot(await updated("", groups));
  const lines = read.states?.["orders"]?.map(({ after, steps }) => ({ after, steps }));
  expect(observedSnapshot(groups)).toEqual({ saved: read.saved, states: { orders: lines } });
});
