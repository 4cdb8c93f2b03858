import { expect, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { lostSafety } from "../model/target/journeys.ts";
import { parseSnapshot } from "./route-snapshot.ts";
import { readTarget } from "./target-file.ts";
import { type SeenRoute, updatedSnapshot } from "./updated-snapshot.ts";

const TARGET = 'name: shop\nstart: { command: "./server ${port}", ready: GET / }\njourneys: { a: { command: x } }\n';
const [SAFE, AGAIN] = ["refused", "runs-again"] as const;
const seen = (path: string, ...effects: SeenRoute["effects"]): SeenRoute => ({ route: `POST ${path}`, effects });

async function read(snapshot: string, more = "") {
  const { file } = await readTarget(await temporaryFiles({ "target.yaml": TARGET + more, "a.routes.yaml": snapshot }));
  return file.journeys?.["a"];
}

test("an empty snapshot gives a warning, and one with a line does not", async () => {
  const warningsOf = async (text: string) =>
    (await readTarget(await temporaryFiles({ "target.yaml": TARGET, "a.routes.yaml": text }))).warnings;
  expect(await warningsOf("\n")).toEqual([expect.stringContaining("a.routes.yaml is empty")]);
  expect(await warningsOf("POST /a: once\n")).toBeUndefined();
});

test("the lines of questions can be pasted into both files, and the target file wins", async () => {
  const snapshot = "POST /a/{order}: Runs again\nPOST /b: once\njourneys.a.routes.POST /a/:id: once\n";
  expect(await read(snapshot, "journeys.a.routes.POST /b: allowed\njourneys.a.routes.PUT /v1.2/c: once")).toMatchObject(
    {
      saved: { "post /a/:id": [AGAIN] },
      routes: { "POST /a/:id": "once", "POST /b": "allowed", "PUT /v1.2/c": "once" },
    },
  );
});

test.each([
  ["\nPOST /a: alowed", /a\.routes\.yaml:2: .*did you mean .?allowed/],
  ["/a: once", /a method and a path/],
  ["POST /a: [once, refused]", /expected one of/],
  ["POST /a: refused\npost /a/: runs again", /a second time/],
  ["- POST /a", /found no map/],
  ["logs: { audit_log: true }", /expected a list of tables/],
])("the snapshot %j is refused", async (text, message) => {
  await expect(read(text)).rejects.toThrow(message);
});

test.each([
  [[SAFE], [AGAIN], true],
  [[SAFE, AGAIN], [AGAIN, AGAIN], true],
  [[SAFE], ["changes-nothing"], false],
  [["server-error"], [AGAIN], false],
  [[SAFE, AGAIN], [AGAIN, SAFE], false],
  [[SAFE, AGAIN], [AGAIN], false],
  [[SAFE], [AGAIN, SAFE], false],
  [[SAFE], [AGAIN, undefined], false],
] as const)("from %j to %j, a route has lost its safety: %s", (was, now, isLost) => {
  expect(lostSafety(was, now)).toBe(isLost);
});

test("an update keeps comments, line endings, answers, and what was safe", () => {
  const kept = "# ours\r\nPOST /a:   allowed  # why\r\nPOST /b: refused\r\n";
  const old = `${kept}POST /gone: refused\r\nPOST /c: runs again   # soon`;
  const now = [seen("/a", SAFE), seen("/b", AGAIN), seen("/c", SAFE), seen("/d", SAFE, AGAIN)];
  expect(updatedSnapshot(old, now, true)).toBe(
    `${kept}POST /c: refused   # soon\r\nPOST /d: [refused, runs again]\r\n`,
  );
  expect(updatedSnapshot(old, [], false)).toBe(old);
});

test.each(["", "{}", '{ "POST /a": "runs again" }', "---\n  POST /a:\n    - runs again\n...\n"])(
  "%j can be updated",
  (old) => {
    const { saved, problems } = parseSnapshot(updatedSnapshot(old, [seen("/a", SAFE), seen("/b", AGAIN)], true));
    expect([saved, problems]).toEqual([{ "post /a": [SAFE], "post /b": [AGAIN] }, []]);
  },
);

test.each([
  ["logs: [audit_log, 'redis:sess:*']", ["audit_log", "redis:sess:*"]],
  ["Logs:\n  - audit_log\n", ["audit_log"]],
  ["logs: audit_log, sessions", ["audit_log", "sessions"]],
  ["logs:", []],
  ["POST /a: refused", undefined],
])("the snapshot %j lists the logs %j", (text, logs) => {
  const snapshot = parseSnapshot(text);
  expect([snapshot.logs, snapshot.problems]).toEqual([logs, []]);
});

test("logs are written once, so a name that the owner has removed stays out", () => {
  const routes = [seen("/a", SAFE)];
  const text = updatedSnapshot("POST /a: refused", routes, true, ["audit_log", "redis:sess:*"]);
  expect(parseSnapshot(text)).toMatchObject({ logs: ["audit_log", "redis:sess:*"], saved: { "post /a": [SAFE] } });
  const edited = text.replace("audit_log, ", "");
  expect(updatedSnapshot(edited, routes, true, ["audit_log"])).toBe(edited);
});

test("`accepted` keeps the user's comments, the answers, and the guard of a safe request", () => {
  const again = (route: string) => ({ route, effects: ["runs-again" as const], isAccepted: true });
  const old = [
    "# ours",
    "POST /a: runs again # needs your answer: once or allowed",
    "POST /b: runs again # ask Ann",
    "POST /c: refused",
    "POST /d: once",
    "POST /e:\n  - refused # by card\n  - runs again # in cash\n",
  ];
  const text = updatedSnapshot(
    old.join("\n"),
    [..."abcdef"].map((one) => again(`POST /${one}`)),
    false,
  );
  expect(text.trim().split("\n")).toEqual([
    "# ours",
    "POST /a: accepted",
    "POST /b: accepted # ask Ann",
    "POST /c: refused",
    "POST /d: once",
    "POST /e: [refused, accepted] # by card # in cash",
    "POST /f: accepted",
  ]);
  expect(updatedSnapshot(text, [{ route: "POST /a", effects: ["runs-again"] }], false)).toBe(text);
  expect(updatedSnapshot(text, [{ route: "POST /a", effects: ["refused"] }], false)).toContain("POST /a: refused");
});

test.each(["JOB bill in src/jobs.mjs (2)", "JOB sh -c 'a: b # c'"])(
  "the line of %s can be read again",
  async (route) => {
    const text = updatedSnapshot(undefined, [{ route, effects: [SAFE] }], true);
    expect(parseSnapshot(text).saved).toEqual({ [route.toLowerCase()]: [SAFE] });
  },
);

test("the answer about a job can be pasted into both files", async () => {
  const line = "journeys.a.routes.JOB bill in jobs.mjs: once\n";
  for (const journey of [await read(line), await read("", line)])
    expect(journey?.routes).toEqual({ "JOB bill in jobs.mjs": "once" });
});
