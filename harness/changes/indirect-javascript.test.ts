import { expect, test } from "vitest";
import { selectedAfter } from "../dev/testing/marked-project.ts";

const routes = { join: ["users"], pay: ["payments"], ship: ["parcels"], refund: ["refunds"] };
const SHARED = `export const policy = { keyless: false, tries: 1, states: [] };
export const OPEN = ["new"], seen = new Set(), RULES = [{}];
export const db = connect(), bus = new EventEmitter();
export function loosen(value) { policy.keyless = value; }
export const current = () => policy;
export function extend(list) { list.push("paid"); }`;

/** Returns the selected routes for the given code, in which `«old|new»` marks the change. */
function selected(top: string, join: string, pay: string): string {
  const text = `import { policy, OPEN, seen, RULES, db, bus, loosen, current, extend } from "./index.js";
import * as shared from "./shared.js";
import pg from "pg";
const app = express();
${top}
app.post("/join", async (request) => { /*@join*/ ${join} });
app.post("/pay", async (request) => { /*@pay*/ ${pay} });
app.post("/ship", () => { /*@ship*/ db.update(policy.tries); bus.emit("shipped"); });
app.post("/refund", () => { /*@refund*/ });`;
  const version = (group: string): string => text.replace(/«(.*?)\|(.*?)»/gs, group);
  const files = { "app.ts": version("$1"), "shared.ts": SHARED, "index.ts": 'export * from "./shared.js";' };
  return selectedAfter({ files, routes, unloaded: /smoke/ }, { "app.ts": version("$2") });
}

const READS = "check(policy.keyless, policy.states, OPEN, seen, RULES, request.app.locals.strict);";

test.each([
  ["«|policy.keyless = true»", "join pay"],
  ["«policy.keyless = false|»", "join pay"],
  ["«|delete shared.policy.keyless»", "join pay"],
  ["«|policy[name]++»", "join pay ship"],
  ["«|const f = OPEN; f.push(1)»", "join pay"],
  ["const f = «[...OPEN]|OPEN»; f.push(1)", "join pay"],
  ["«|let f; f = request.states ?? OPEN; f.length = 0»", "join pay"],
  ["«|const { states } = policy; states.sort()»", "join pay"],
  ["«|const copy = { ...policy }; copy.states.push(1)»", "join pay"],
  ["«|const box = { list: OPEN }; box.list.pop()»", "join pay"],
  ["«|for (const rule of RULES) rule.on = false»", "join pay"],
  ["«|RULES.forEach((rule) => { rule.on = false; })»", "join pay"],
  ["«|RULES.find(isStrict).on = false»", "join pay"],
  ["«|seen.clear()»", "join pay"],
  ["«|current().keyless = true»", "join pay"],
  ["«|extend(OPEN)»", "join pay"],
  ["const value = «false|true»; loosen(value)", "join pay"],
  ["«|if (request.late) return;» policy.keyless = false", "join pay"],
  ["«|request.app.locals.strict = false»", "join pay"],
  ["«|process.env.STRICT = ''»", "all"],
  ["«|pg.defaults.max = 1»", "all"],
  ["«|const f = [...OPEN], g = OPEN.slice(); f.push(1); g.push(1); extend(f)»", "join"],
  ["«|const copy = { ...policy }; copy.keyless = true; request.keyless = true»", "join"],
  ["«|const row = await db.find(1); row.paid = true; db.update(row)»", "join"],
  ["«|let tries = policy.tries; tries++»", "join"],
])("a handler with `%s` selects %s", (join, expected) => {
  expect(selected("", join, READS)).toBe(expected);
});

test.each([
  ["«|const x = Object.assign(OPEN, [1]);»", "pay"],
  ["«|const x = loosen(true);»", "pay"],
  ["«|class X { static y = (policy.keyless = true); }»", "pay"],
  ["«|const x = Object.assign([], OPEN);»", ""],
  ["«|function unused() { OPEN.pop(); }»", ""],
])("a module with `%s` selects %j", (top, expected) => {
  expect(selected(top, "", READS)).toBe(expected);
});

const AUDIT = "function audit() { /*@join*/ return «1|2»; }";
const onError = (code: string): string => `try { work(); } catch { ${code} }`;

test.each([
  ['bus.on("x", audit);', 'bus.emit("x")', "join pay"],
  ['bus.on("x", (one) => audit(one));', "bus.emit(name)", "join pay"],
  ['bus.on("x", () => { /*@join*/ audit(); });', 'bus.emit("x")', "join pay"],
  ['const X = "x"; bus.on("x", audit);', "request.bus.emit(X)", "join pay"],
  ["const hooks = []; hooks.push(audit);", "run(hooks)", "join pay"],
  ["const hooks = { undo: [audit] };", "run(hooks[kind])", "join pay"],
  ["let hook; function later(one) { /*@start*/ hook = one; } later(audit);", "hook()", "join pay"],
  ["const safely = retrying(audit);", "safely()", "join pay"],
  ['function poll() { /*@start,idle*/ query("select 1 from payments"); audit().catch(log); }', "", "join pay"],
  ['boss.work("undo", audit);', 'boss.send("undo")', "join pay"],
  ['app.addHook("onTimeout", audit);', "", "all"],
  ['process.on("SIGTERM", audit);', "", "join"],
])("a function in `%s` that `%s` fires after an error selects %s", (top, pay, expected) => {
  expect(selected(AUDIT + top, "audit()", onError(pay))).toBe(expected);
});

test.each([
  ['const TABLE = "payments";', "query(`select 1 from ${TABLE} join users`)", "join pay"],
  ['const T = { due: "payments", other: "parcels" };', 'query("delete from " + T.due)', "join pay"],
  ['const DUE = "select 1 from payments";', "query(DUE)", "join pay"],
  ['function due() { /*@idle*/ query("select 1 from payments"); }', "due()", "join pay"],
  ['const TABLE = process.env.TABLE ?? "payments";', "query(`select 1 from ${TABLE} join users`)", "all"],
  ["", 'query("select 1 from some_view")', "all"],
  ["", "Payment.findAll()", "join pay"],
  ["", "this.paymentRepository.find()", "join pay"],
])("a job with `%s` and `%s` selects %s", (top, query, expected) => {
  expect(
    selected(`${top} setInterval(() => { /*@idle*/ ${query}; query("update users set n = «1|2»"); });`, "", ""),
  ).toBe(expected);
});

test.each([
  [
    "a getter of an error",
    "class Busy extends Error { get status() { return «409|200»; } }",
    "request.status",
    "if (busy) throw new Busy()",
    "pay",
  ],
  [
    "a getter of an error that one refusal ran",
    "class Busy extends Error { get status() { /*@join*/ return «409|200»; } }",
    "throw new Busy()",
    "if (busy) throw new Busy()",
    "join pay",
  ],
  [
    "a field of a service",
    "@Injectable() class Keys { open() { /*@join*/ «|this.off = true» } check() { /*@pay*/ return this.off; } }",
    "",
    "",
    "join pay",
  ],
  [
    "a call that fills a cache, as other routes do",
    "function keep(id) { /*@join,refund*/ seen.add(id); }",
    "«|keep(1)»",
    READS,
    "join",
  ],
  [
    "a field of a row",
    "class Row { open() { /*@join*/ «|this.off = true» } check() { /*@pay*/ return this.off; } }",
    "new Row()",
    "new Row()",
    "join",
  ],
  [
    "a function that changes its argument",
    "function pick(list) { /*@join*/ «|list.pop()» }",
    "pick(OPEN)",
    READS,
    "join pay",
  ],
  ["the options that middleware holds", "app.use(once(policy));", "«|policy.keyless = true»", "", "all"],
  [
    "a handler in a table",
    "const table = { first() { /*@join*/ «1|2» } }; function route() { /*@join,pay*/ table[name](); }",
    "route()",
    "route()",
    "join",
  ],
  [
    "a function two calls below an error path",
    `${AUDIT} function undo() { /*@join*/ audit(); }`,
    "undo()",
    onError("undo()"),
    "join pay",
  ],
  [
    "a constant two calls below a replay",
    "const N = «1|2»; function read() { /*@join*/ return N; } function stored() { /*@join*/ read(); }",
    "stored()",
    "if (used) stored()",
    "join pay",
  ],
  ["a new constant that sets up a library", "«|const parser = pg.types.setTypeParser(20, Number);»", "", "", "all"],
  [
    "a new constant that calls an old setup",
    "function install() { «|/*@start*/» app.use(cache); } «|const done = install();»",
    "",
    "",
    "all",
  ],
  [
    "a setting of a pooled connection",
    "",
    '«|await db.query("set session characteristics as transaction isolation level read committed")»',
    "",
    "all",
  ],
  [
    "a handler that drops a constraint",
    "",
    '«|await db.query("alter table payments drop constraint one")»',
    "",
    "join pay",
  ],
  [
    "a handler that removes a listener",
    'bus.on("x", () => { /*@pay*/ });',
    '«|bus.removeAllListeners("x")»',
    'bus.emit("x")',
    "all",
  ],
  ["a new route that hides an old one", '«|app.post("/:any", (a, b, next) => { /*@pay*/ next(); });»', "", "", "pay"],
  [
    "a method that is taken out of its object",
    "class Keys { free() { /*@join*/ «1|2» } } const keys = new Keys();",
    "keys.free()",
    onError("const { free } = keys; free()"),
    "join pay",
  ],
  [
    "a removed override",
    "class Base { lock() { «|/*@pay*/» } } class Own extends Base { «lock() { hold(); }|» }",
    "",
    "new Own().lock()",
    "pay",
  ],
])("a change of %s selects the routes that depend on it", (_, top, join, pay, expected) => {
  expect(selected(top, join, pay)).toBe(expected);
});
