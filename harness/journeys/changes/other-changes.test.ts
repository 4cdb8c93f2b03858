import { expect, test } from "vitest";
import { type Edits, markedRun, selectedAfter, selectionAfter } from "../../dev/testing/marked-project.ts";

const routes = { join: ["users"], pay: ["payments"], ship: ["parcels"], refund: ["refunds", "payments"] };
const files = {
  "app.js": 'read("./mail.md"); serve(() => { /*@join,pay,ship,refund*/ });',
  "smoke.js": `const send = (method, path, body) => fetch(path, { method, body });
const user = await send("POST", "/join", { name: "ann" });
await send("POST", "/pay", { amount: 5 });
await send("POST", \`\${base}/ship\`, { user });
assert.equal(user.id, 1);
`,
  "schema.sql":
    "create table users (id int);\ncreate table parcels (id int unique, owner int references users);\ncreate unique index one on refunds (id);",
  "schema.prisma": "model User {\n  id Int @id\n}\nmodel Parcel {\n  key Int @unique\n}\n",
  "smoke.routes.yaml":
    "POST /join: allowed\nPOST /pay: refused\nlogs: [audit]\nstates:\n  parcels:\n    at first: { books: [ship] }\n",
  "target.yaml": "start: { replicas: 2 }\njourneys: { smoke: { routes: { POST /ship: allowed } } }\n",
  "worker.go": "package main\n// Sends mails.\nvar tries = 1\n",
  "web/form.js": "show();",
  "web/package.json": '{ "name": "web" }',
};
const project = { files, routes, unloaded: /smoke|web|migrations|steps/ };

test.each<[string, Edits, string]>([
  ["documents", { "README.md": "new", "docs/a.png": "new", ".github/workflows/ci.yml": "on: push" }, "no start"],
  ["a document that the code reads", { "mail.md": "new" }, "+"],
  ["an earlier report", { "reports/report.json": "{}", ".idemproof/failures/shop/open.json": "{}" }, "no start"],
  ["a lock file", { "package-lock.json": "{}" }, "+"],
  ["a list of requirements", { "requirements.txt": "flask" }, "+"],
  ["another language", { "worker.go": ["= 1", "= 2"] }, "+"],
  ["a comment in another language", { "worker.go": ["Sends", "Delivers"] }, "no start"],
  ["another project of the repository", { "web/index.html": "new", "web/package-lock.json": "{}" }, ""],
  ["a file that the service does not read", { "texts/de.json": "{}" }, ""],
  ["a template of variables", { ".env.template": "A=1" }, "no start"],
  ["variables", { ".env.local": "A=1" }, "+"],
  ["data that is named like a file of containers", { "compose-rules.yml": "a: 1" }, ""],
  ["data for a seed", { "db/seeds/users.csv": "ann" }, "+"],
  ["a deleted file of another project", { "web/package.json": ["web", "site"], "web/form.js": null }, ""],
  ["a table", { "schema.sql": ["int unique", "int"] }, "ship"],
  ["a removed index", { "schema.sql": ["create unique index one on refunds (id);", ""] }, "refund"],
  ["a comment in SQL", { "schema.sql": ["(id int)", "(id -- counts up\n int)"] }, "no start"],
  [
    "a table that a route only reads",
    { "2.sql": 'begin; alter table public."payments" add x int; commit;' },
    "pay refund",
  ],
  ["a new table", { "2.sql": "create table unused (id int references users)" }, ""],
  ["a dropped index whose table is unknown", { "2.sql": "alter table users add x int; drop index one;" }, "all"],
  ["a new type", { "2.sql": "alter table users add x int; create type size as enum ('s');" }, "join +"],
  [
    "a function of the database",
    { "2.sql": "create function f() as $$ begin; update users set x = 1; end $$;" },
    "join +",
  ],
  [
    "a migration in code",
    {
      "migrations/2.js":
        'exports.up = (db) => db.alterTable("parcels"); exports.down = (db) => db.raw("drop index x");',
    },
    "ship",
  ],
  ["the test of a migration", { "migrations/2.test.js": 'import "vitest"; db.alterTable("parcels");' }, ""],
  ["a migration in any folder", { "db/steps/2.js": 'exports.up = (db) => db.alterTable("parcels");' }, "ship"],
  [
    "a migration of Alembic in any folder",
    { "db/steps/a1.py": 'def upgrade():\n    op.drop("one", "parcels")' },
    "ship",
  ],
  [
    "a migration with a table in a constant",
    { "migrations/2.js": 'exports.up = (db) => { db.alterTable("users"); db.alterTable(PARCELS); };' },
    "join +",
  ],
  ["a model of Prisma", { "schema.prisma": [" @unique", ""] }, "ship"],
  ["a request of the test", { "smoke.js": ["5", "6"] }, "pay"],
  ["a new request", { "smoke.js": ["assert", 'await send("POST", "/refund");\nassert'] }, "refund"],
  ["an assertion", { "smoke.js": ["id, 1", "id, 2"] }, "+"],
  ["the test's function for requests", { "smoke.js": ["{ method,", "{ headers, method,"] }, "+"],
  ["the test's own SQL", { "smoke.js": ["assert", 'await db.query("delete from x");\nassert'] }, "+"],
  ["an answer in the snapshot", { "smoke.routes.yaml": ["allowed", "once"] }, "join"],
  ["a saved state", { "smoke.routes.yaml": ["books", "refused"] }, "ship"],
  ["the list of logs", { "smoke.routes.yaml": ["audit", ""] }, "+"],
  ["an answer in the target file", { "target.yaml": ["allowed", "once"] }, "ship"],
  ["the start in the target file", { "target.yaml": ["2", "3"] }, "+"],
  ["a comment in the target file", { "target.yaml": ["start", "# Ours.\nstart"] }, "no start"],
])("a change of %s selects the routes that depend on it", (_, edits, selected) => {
  expect(selectedAfter(project, edits)).toBe(selected);
});

test("a script that Git ignores does not make the unit tests the journey", () => {
  expect(
    selectedAfter(
      { ...project, files: { "app.js": files["app.js"] }, unloaded: /test/ },
      { "app.test.js": "check();" },
    ),
  ).toBe("");
});

test("a command that names a loaded file does not also name its namesake in another project", () => {
  const own = {
    "app.js": files["app.js"],
    "package.json": '{ "scripts": { "seed": "node app.js" } }',
    "web/app.js": "",
    "web/Dockerfile": "",
  };
  expect(selectedAfter({ ...project, files: own }, { "web/app.js": "show();", "web/page.html": "new" })).toBe("");
});

test("the shell's `test` in an install command is not the npm script", () => {
  const own = { ...files, "package.json": '{ "scripts": { "test": "node smoke.js" } }' };
  expect(selectedAfter({ ...project, files: own }, { "smoke.js": ["5", "6"] })).toBe("pay");
});

test.each<[Edits, string]>([
  [{ "2.sql": "create sequence one;" }, "2.sql (the tables of `create sequence one` are unknown)"],
  [{ "migrations/2.py": 'op.execute("one")' }, "migrations/2.py (the tables of `op.execute(one)` are unknown)"],
  [{ "package-lock.json": "{}" }, "package-lock.json"],
  [{ "app.js": ["read(", "use(once); load("] }, "app.js:1 (used at the start)"],
])("the first pass for %j names its cause once", (edits, cause) => {
  expect(selectionAfter(project, edits)?.firstPass).toEqual([cause]);
});

test("a route whose statements are unknown is selected by the tables that it writes, or else gets the first pass", () => {
  const { since, recording } = markedRun(project, { "2.sql": "alter table payments add x int;" });
  const requests = recording.requests.map((one) => ({ ...one, tables: ["*"] }));
  expect(since.selectRoutes?.({ ...recording, requests }).selection).toMatchObject({
    changed: [{ route: "POST /pay" }],
    firstPass: ["2.sql (the tables that a route reads are unknown)"],
  });
});

test("a route gets one reason, and a function that it ran is the best one", () => {
  const edits: Edits = {
    "schema.sql": ["users (id int", "users (id text"],
    "users.js": 'router.post("/", () => { /*@join*/ });',
  };
  expect(selectionAfter(project, edits)?.changed).toEqual([
    { route: "POST /join", reasons: ["users.js:1 (POST handler)"] },
  ]);
});

test("a file that the test and the service share counts as both", () => {
  const own = { ...files, "keys.js": "export function keyOf() { /*@pay*/ return 1; }" };
  const shared = { ...own, "smoke.js": `import { keyOf } from "./keys.js";\n${files["smoke.js"]}` };
  const selected = [own, shared].map((all) => selectedAfter({ ...project, files: all }, { "keys.js": ["1", "2"] }));
  expect(selected).toEqual(["pay", "pay +"]);
});

test("a file that the test imports selects the route that may load it after an error", () => {
  const own = {
    ...files,
    "app.js": `serve(() => { /*@join,pay,refund*/ });
app.post("/ship", async () => { /*@ship*/ try { send(); } catch { (await import("./steps.js")).undo(); } });`,
    "steps.js": "export function undo() { return 1; }",
    "smoke.js": `import { undo } from "./steps.js";\n${files["smoke.js"]}`,
  };
  expect(selectedAfter({ ...project, files: own }, { "steps.js": ["1", "2"] })).toBe("ship +");
});

test("a removed write also selects the routes that use its table, and a changed write does not", () => {
  const insert = 'sql("insert into payments (id) values (1)");';
  const app = `post("/join", () => { /*@join*/ ${insert} done(); }); serve(() => { /*@pay,ship,refund*/ });`;
  const own = { ...project, files: { ...files, "app.js": app } };
  expect(selectedAfter(own, { "app.js": [insert, ""] })).toBe("join pay refund");
  expect(selectedAfter(own, { "app.js": ["values (1)", "values (2)"] })).toBe("join");
});

test("a changed query whose tables are unknown selects all routes", () => {
  const own = { ...project, files: { ...files, "queries/lock.sql": "select pg_advisory_xact_lock($1)" } };
  expect(selectedAfter(own, { "queries/lock.sql": ["pg_", "pg_try_"] })).toBe("all");
});
