import { expect, test } from "vitest";
import { type Edits, selectedAfter, selectionAfter } from "../dev/testing/marked-project.ts";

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
  "web/package.json": '{ "name": "web" }',
};
const project = { files, routes, unloaded: /smoke|web|migrations|steps/ };

test.each<[string, Edits, string]>([
  ["documents", { "README.md": "new", "docs/a.png": "new", ".github/workflows/ci.yml": "on: push" }, "no start"],
  ["a document that the code reads", { "mail.md": "new" }, "all"],
  ["an earlier report", { "reports/report.json": "{}", ".idemproof/failures/shop/open.json": "{}" }, "no start"],
  ["a lock file", { "package-lock.json": "{}" }, "all"],
  ["a list of requirements", { "requirements.txt": "flask" }, "all"],
  ["another language", { "worker.go": ["= 1", "= 2"] }, "all"],
  ["a comment in another language", { "worker.go": ["Sends", "Delivers"] }, "no start"],
  ["another project of the repository", { "web/index.html": "new", "web/package-lock.json": "{}" }, ""],
  ["a table", { "schema.sql": ["int unique", "int"] }, "ship"],
  ["a removed index", { "schema.sql": ["create unique index one on refunds (id);", ""] }, "refund"],
  ["a comment in SQL", { "schema.sql": ["(id int)", "(id -- counts up\n int)"] }, "no start"],
  [
    "a table that a route only reads",
    { "2.sql": 'begin; alter table public."payments" add x int; commit;' },
    "pay refund",
  ],
  ["a new table", { "2.sql": "create table unused (id int references users)" }, ""],
  ["an index whose table is unknown", { "2.sql": "alter table users add x int; drop index one;" }, "all"],
  [
    "a function of the database",
    { "2.sql": "create function f() as $$ begin; update users set x = 1; end $$;" },
    "all",
  ],
  [
    "a migration in code",
    {
      "migrations/2.js":
        'exports.up = (db) => db.alterTable("parcels"); exports.down = (db) => db.raw("drop index x");',
    },
    "ship",
  ],
  ["a migration in any folder", { "db/steps/2.js": 'exports.up = (db) => db.alterTable("parcels");' }, "ship"],
  [
    "a migration of Alembic in any folder",
    { "db/steps/a1.py": 'def upgrade():\n    op.drop("one", "parcels")' },
    "ship",
  ],
  [
    "a migration with a table in a constant",
    { "migrations/2.js": 'exports.up = (db) => { db.alterTable("users"); db.alterTable(PARCELS); };' },
    "all",
  ],
  ["a model of Prisma", { "schema.prisma": [" @unique", ""] }, "ship"],
  ["a request whose rows a later one reads", { "smoke.js": ["5", "6"] }, "pay refund"],
  ["a request whose response a later one sends", { "smoke.js": ["ann", "bob"] }, "join ship"],
  ["a new request", { "smoke.js": ["assert", 'await send("POST", "/refund");\nassert'] }, "refund"],
  ["an assertion", { "smoke.js": ["id, 1", "id, 2"] }, ""],
  ["the test's function for requests", { "smoke.js": ["{ method,", "{ headers, method,"] }, "all"],
  ["the test's own SQL", { "smoke.js": ["assert", 'await db.query("delete from x");\nassert'] }, "all"],
  ["an answer in the snapshot", { "smoke.routes.yaml": ["allowed", "once"] }, "join"],
  ["a saved state", { "smoke.routes.yaml": ["books", "refused"] }, "ship"],
  ["the list of logs", { "smoke.routes.yaml": ["audit", ""] }, "all"],
  ["an answer in the target file", { "target.yaml": ["allowed", "once"] }, "ship"],
  ["the start in the target file", { "target.yaml": ["2", "3"] }, "all"],
  ["a comment in the target file", { "target.yaml": ["start", "# Ours.\nstart"] }, "no start"],
])("a change of %s selects the routes that depend on it", (_, edits, selected) => {
  expect(selectedAfter(project, edits)).toBe(selected);
});

test.each<[string, Edits, string]>([
  ['query("insert into unused values (1)")', { "2.sql": "alter table unused drop constraint one;" }, "pay"],
  ['db("parcels").insert(row)', { "schema.sql": ["int unique", "int"] }, "pay ship"],
  ["db.parcel.create(row)", { "schema.prisma": [" @unique", ""] }, "pay ship"],
  ['query(read("./undo.sql"))', { "undo.sql": "delete from parcels;" }, "pay ship"],
  ['log("parcels are late")', { "schema.sql": ["int unique", "int"] }, "ship"],
])("if a route runs `%s` only after an error, %j selects %s", (code, edits, selected) => {
  const handler = `function undo() { ${code}; } app.post("/pay", () => { /*@pay*/ try {} catch { undo(); } });`;
  expect(selectedAfter({ ...project, files: { ...files, "pay.js": handler } }, edits)).toBe(selected);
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
  expect(selectedAfter({ ...project, files: own }, { "smoke.js": ["5", "6"] })).toBe("pay refund");
});

test.each<[Edits, string]>([
  [{ "2.sql": "alter table users add x int; drop index one;" }, "the tables of `drop index one"],
  [{ "migrations/2.py": 'op.drop_index("one")' }, "the tables of `op.drop_index(one)` are unknown"],
  [{ "users.js": 'router.post("/", () => { /*@join*/ });' }, "users.js:1 (POST handler)"],
])("the reason for %j names its cause", (edits, reason) => {
  expect(selectionAfter(project, edits)?.changed[0]?.reasons[0]).toContain(reason);
});
