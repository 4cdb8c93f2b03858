import { expect, test } from "vitest";
import { type Edits, markedRun, selectedAfter, selectionAfter } from "../../dev/testing/marked-project.ts";
import type { Coverage } from "../../model/target/selection.ts";

const routes = { join: ["users"], pay: ["payments"], ship: ["parcels", "outbox"] };
const files = {
  "api/package.json": '{ "name": "api" }',
  "api/app.js": `import { HEADER } from "@shop/contract";
app.post("/join", () => { /*@join*/ });
app.post("/pay", () => { /*@pay*/ read(HEADER); });
app.post("/ship", () => { /*@ship*/ });`,
  "api/unused.js": "export const fee = () => 1;",
  "contract/package.json": '{ "name": "@shop/contract" }',
  "contract/src/index.ts": 'export * from "./headers.js";',
  "contract/src/headers.ts": 'export const HEADER = "key";',
  "web/package.json": '{ "name": "web" }',
  "smoke.js": "",
};
const project = { files, routes, unloaded: /smoke|web|unused|contract|test/ };
const UNUSED: Edits = { "api/unused.js": ["1", "2"] };
const TEXTS: Edits = { "api/texts.json": "{}" };
const NO_HOOK = { silentProcesses: ["replica 0"] };
const withOutput = (file: string) => ({ loadedFiles: new Set(["api/app.js", file]) });

test.each<[string, Partial<Coverage>, Edits, string]>([
  ["unused code", {}, UNUSED, ""],
  ["unused code, if the server has lost the hook", NO_HOOK, UNUSED, "all"],
  ["unused code, if a worker has no hook", { silentProcesses: ["worker mails"] }, UNUSED, "ship +"],
  ["unused code, beside a bundle without a map", withOutput("api/dist/main.js"), UNUSED, "+"],
  ["unused code, beside a generated client", withOutput("api/generated/client.js"), UNUSED, ""],
  ["another language, without a hook", NO_HOOK, { "api/pay.go": "package api" }, "all"],
  ["a test, without a hook", NO_HOOK, { "api/pay_test.go": "package api" }, ""],
  ["unread data", {}, TEXTS, ""],
  ["data that the service reads", { readFiles: new Set(["api/texts.json"]) }, TEXTS, "+"],
  ["data, without a hook", NO_HOOK, TEXTS, "+"],
  ["a front end", {}, { "web/form.ts": "show();", "web/.env": "A=1" }, ""],
  [
    "a constant of a workspace package without a map",
    withOutput("contract/dist/index.js"),
    { "contract/src/headers.ts": ["key", "Key"] },
    "pay +",
  ],
])("a change of %s selects what the evidence allows", (_, coverage, edits, selected) => {
  expect(selectedAfter({ ...project, coverage }, edits)).toBe(selected);
});

test("a request that ran no function of the project is selected by each change of code", () => {
  const own = { ...project, routes: { ...routes, proxy: ["x"] } };
  expect([selectedAfter(own, UNUSED), selectedAfter(own, TEXTS)]).toEqual(["proxy", ""]);
});

test("a request that ran a compiled file without a map is selected by its source", () => {
  const { since, recording } = markedRun({ ...project, coverage: withOutput("api/dist/unused.js") }, UNUSED);
  const ran = recording.requests[1]?.windows.map((window) => ({ file: "api/dist/unused.js", line: 1, window })) ?? [];
  const coverage = { ...recording.coverage, functions: [...recording.coverage.functions, ...ran] };
  expect(since.selectRoutes?.({ ...recording, coverage }).routes).toEqual(new Set(["POST /pay"]));
});

test("the reason names a missing source map", () => {
  const coverage = { functions: [], unmappedFiles: new Set(["api/unused.js"]) };
  const reasons = selectionAfter({ ...project, coverage }, UNUSED)?.changed[0]?.reasons;
  expect(reasons).toEqual([expect.stringContaining("runs api/unused.js without a source map. Let the compiler")]);
});
