import { expect, test } from "vitest";
import { POLICY } from "../../journeys/judge/policy.ts";
import { RESPONSE_POLICY } from "../../journeys/judge/response-policy.ts";
import { mutantOf, namesOf } from "./mutant.ts";
import { mutationsOf, OPERATORS } from "./mutations.ts";
import { sourceOf } from "./operators/source.ts";
import { isNewMistake, resultOf, totalsOf } from "./score.ts";
import { readService, SERVICE_NAMES } from "./service.ts";
import { SINCE_SERVICES } from "./since/score-since.ts";
import { judgementOf } from "./user-run.ts";
import { variationsOf, varied } from "./variations.ts";

const services = SERVICE_NAMES.map(readService);
const textsOf = (path: string, code: string, kind: string) =>
  mutationsOf(path, code).flatMap(({ id, text }) => (id.startsWith(kind) ? text : []));

test.each([
  ["lock", "a.js", 'q("select 1 for update skip locked")', ['q("select 1 ")']],
  [
    "unique",
    "a.py",
    'T = "create table t (id serial primary key, k text unique)"',
    ['T = "create table t (id serial primary key, k text)"'],
  ],
  [
    "condition",
    "a.js",
    'q("update t set a = 1 where id = $1 and b < now()")',
    ['q("update t set a = 1 where id = $1 and (b < now() or true)")'],
  ],
  ["key", "a.py", 'key = f"{user}:{sent}"', ['key = f"{0}:{sent}"', 'key = f"{user}:{0}"']],
  [
    "fingerprint",
    "a.ts",
    "const hash = digest([a.b, c]);",
    ['const hash = digest(["0", c]);', 'const hash = digest([a.b, "0"]);'],
  ],
  ["swallow", "a.js", "async () => { await a(); }", ["async () => { try { await a(); } catch {} }"]],
  ["swap", "a.js", "async () => { await a(); await b(); }", ["async () => { await b();\nawait a();  }"]],
  ["swap", "a.js", "async () => { const x = await a(); await b(x); }", []],
  [
    "check",
    "a.go",
    "func f() {\nif a { return }\nr := d.Exec()\nif r == 0 { return }\n}",
    ["func f() {\nif a { return }\nr := d.Exec()\nif ((r == 0) && false) { return }\n}"],
  ],
])("the operator %s changes %s at each place where it fits: %s", (kind, path, code, expected) => {
  expect(textsOf(path, code, kind)).toEqual(expected);
});

test("each operator fits at least three services", () => {
  for (const kind of Object.keys(OPERATORS))
    expect(
      services.filter(({ mutations }) => mutations.some(({ id }) => id.startsWith(kind))).length,
      kind,
    ).toBeGreaterThan(2);
});

test.each(services)("each label of $name names one mutation, and each operator leaves valid code", (service) => {
  const labelled = [service.harmless, service.unrelated, service.missed].flatMap(Object.keys);
  expect(
    service.mutations
      .map(({ id }) => id)
      .filter((id) => labelled.includes(id))
      .sort(),
  ).toEqual(labelled.sort());
  const errorsIn = (path: string, text = "") => sourceOf(path, text).nodes.filter(({ type }) => type.isError).length;
  for (const { id, path, text } of new Map(service.mutations.map((one) => [one.id.split("-")[0], one])).values()) {
    expect(text, id).not.toBe(service.files[path]);
    expect(errorsIn(path, text), id).toBe(errorsIn(path, service.files[path]));
  }
});

test("the mutants of --since change the schema, and constants and code in both languages", () => {
  const paths = SINCE_SERVICES.map(readService).flatMap(({ mutations }) => mutations.map(({ path }) => path));
  expect(new Set(paths)).toEqual(new Set(["schema.sql", "settings.mjs", "server.mjs", "settings.py", "main.py"]));
});

test("a label outlives an edit of another line", () => {
  const code = 'q("select 1 for update")';
  expect(mutationsOf("a.js", `other();\n${code}`)).toMatchObject([{ id: mutationsOf("a.js", code)[0]?.id, line: 2 }]);
});

test("a seed repeats its mutants, and another one gives them other harmless changes", () => {
  const lease = readService("lease");
  expect(namesOf(lease, 1)).toEqual(namesOf(lease, 1));
  expect(namesOf(lease, 2)).not.toEqual(namesOf(lease, 1));
  expect(variationsOf(lease)).toHaveLength(11);
  const { files } = mutantOf(lease, "none+routes+statuses+opaque-tables+key-in-body");
  expect(`${files["main.py"]}${files["smoke.mjs"]}`).not.toMatch(
    /\/rides|'finished'|request_keys|get\("idempotency-key/,
  );
  expect(() => mutantOf(lease, "none+typo")).toThrow("found +typo, expected one of");
});

test("a new name for the key leaves the key of a provider as it is", () => {
  const { files } = mutantOf(readService("lease"), "none+key-name");
  expect(`${files["main.py"]}${files["client.mjs"]}`.match(/x-vorgang|idempotency-key/g)).toEqual([
    "x-vorgang",
    "idempotency-key",
    "x-vorgang",
  ]);
});

test.each(services)("the own harmless changes of $name fit each of its mutations", (service) => {
  for (const { path, text } of service.mutations)
    expect(() => varied(service, { ...service.files, [path]: text }, Object.keys(service.variations))).not.toThrow();
});

test("a pass without a reason is a mistake, a question is none, and a known miss stays in the totals", () => {
  const results = [undefined, "a second guard"].flatMap((harmless) =>
    (["pass", "fail", "ask"] as const).map((one) => resultOf({ harmless }, one)),
  );
  expect(results.filter((one) => isNewMistake({}, one))).toEqual(["passed wrongly", "failed falsely"]);
  expect(isNewMistake({ missed: "a reason" }, "passed wrongly")).toBe(false);
  expect(totalsOf(results)[0]).toBe("3 harmful: 1 failed, 1 asked, 1 passed wrongly");
});

test("the policy does not grow: a wrong verdict gets a better rule or more evidence", () => {
  expect(POLICY.length + RESPONSE_POLICY.length).toBeLessThanOrEqual(35);
});

test("a mutant whose own test hangs is invalid", () => {
  expect(judgementOf("idemproof: the test of the journey smoke hangs. It sent no request").verdict).toBe("invalid");
  expect(judgementOf("idemproof: PostgreSQL did not start").verdict).toBe("error");
});
