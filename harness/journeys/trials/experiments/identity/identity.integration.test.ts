// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { studioTarget } from "../../../../dev/testing/studio-target.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../../report/report.ts";

const LIMIT = { timeout: 400_000 };
const SECRET = { TILL_PHRASE: "only-for-this-test" };
const BROKEN = { ...SECRET, BROKEN: "1" };
const STRICT = {
  repeatedHeader: "same-key",
  differentRequest: Object.fromEntries(["marks", "headers", "tips"].map((one) => [`POST /${one}`, "runs"])),
};
const OF_IDENTITY = "each-field-changed,missing-key,equal-spellings";

async function till(names: string, env: Record<string, string>, only: string, settings = {}) {
  const target = studioTarget(names, env, "till");
  const journeys = { smoke: { ...target.journeys.smoke, environments: 1, ...settings } };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify({ ...target, journeys }) });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", "--only", only], { directory });
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  const routeOf = (name: string) => routes.find(({ route }) => route === `POST /${name}`);
  const cellOf = (name: string, column: string) => routeOf(name)?.cells?.find(({ situation }) => situation === column);
  return { code: ran.code, output: ran.stdout + ran.stderr, routeOf, cellOf };
}

test("a key counts under any name, and a lost or doubled operation fails in each form", LIMIT, async () => {
  const { cellOf, output } = await till(
    "marks,nonces,headers,optional,tips,joined,hashed",
    BROKEN,
    OF_IDENTITY,
    STRICT,
  );
  for (const name of ["marks", "nonces", "headers", "optional", "tips"])
    expect(cellOf(name, "payload")?.state, `${name}\n${output}`).toBe("fail");
  for (const name of ["joined", "hashed"]) expect(cellOf(name, "retry")?.state, `${name}\n${output}`).toBe("fail");
});

test("the repaired routes pass with their identities, and the id of an upsert is no key", LIMIT, async () => {
  const { code, output, routeOf } = await till(
    "marks,nonces,headers,optional,tips,joined,hashed,drafts",
    SECRET,
    OF_IDENTITY,
  );
  expect(code, output).toBe(0);
  const parts = ["marks", "nonces", "headers", "tips", "hashed"].map((name) => String(routeOf(name)?.identity?.parts));
  expect(parts).toEqual(["`zeichen`", "`nonce`", "`x-op-key`", "`waiter`", "`id`"]);
  expect(output).toMatch(/two requests one operation +the same `nonce` +POST \/nonces/);
  expect(["optional", "joined"].map((name) => routeOf(name)?.identity?.headerTwice)).toEqual([
    "runs again",
    "the same key",
  ]);
  expect(routeOf("drafts")?.key).toBeUndefined();
});

test(
  "a tracing header and an ignored field raise questions, and an unknown secret is a stated limit",
  LIMIT,
  async () => {
    const { code, output, cellOf } = await till("traces,tips,hashed,headers", { BROKEN: "1" }, OF_IDENTITY);
    expect(code, output).toBe(3);
    expect(output).toContain("journeys.smoke.routes.POST /traces: once");
    expect(output).toContain("journeys.smoke.routes.POST /tips: once");
    expect(output).toContain("POST /headers ignores another `cents` under a used `x-op-key`");
    expect(cellOf("tips", "payload")?.reason).toContain("only cents differs");
    const delivery = cellOf("hashed", "retry")?.candidates?.find(({ id }) => id === "a new delivery");
    expect(delivery).toMatchObject({ state: "open", reason: expect.stringContaining("start.env.WEBHOOK_SECRET") });
  },
);

test.each([
  ["fail", BROKEN],
  ["pass", SECRET],
])("a signed event and an object with a prefixed id get rivals, and %s", LIMIT, async (state, env) => {
  const { cellOf, output } = await till("holds,signed", env, "race,out-of-order");
  expect(cellOf("signed", "races"), output).toMatchObject({
    state,
    partners: expect.arrayContaining(["POST /signed"]),
  });
  expect(cellOf("holds/:id/capture", "races"), output).toMatchObject({
    state,
    partners: expect.arrayContaining(["POST /holds/:id/void"]),
  });
});
