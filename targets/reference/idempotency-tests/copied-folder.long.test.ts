/** Copies the key layer into an empty project, as its README says. */
import { execFile } from "node:child_process";
import { cp, readFile, symlink } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { idemproof, PROJECT } from "../../../harness/dev/testing/command.ts";
import { temporaryFiles } from "../../../harness/dev/testing/temporary-files.ts";

const FOLDER = join(PROJECT, "targets", "reference", "idempotency");
const MIGRATE = `
import { readFileSync } from "node:fs";
import pg from "pg";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await pool.query(readFileSync("idempotency/002_idempotency_keys.sql", "utf8"));
await pool.query("create table payments (id serial primary key, user_id text not null, amount int not null)");
await pool.end();`;
const SMOKE = `
for (const user of ["alice", "bob"]) {
  const headers = { "content-type": "application/json", "x-user-id": user, "idempotency-key": crypto.randomUUID() };
  const response = await fetch(process.env.IDEMPROOF_URL + "/payments", { method: "POST", headers, body: '{"amount":1999}' });
  if (response.status !== 201) throw new Error(await response.text());
}`;

test("a copy of the key layer compiles alone, and earns every tick", { timeout: 400_000 }, async () => {
  const [, server = ""] = /```ts\n(.*?)```/s.exec(await readFile(join(FOLDER, "README.md"), "utf8")) ?? [];
  const directory = await temporaryFiles({
    "package.json": JSON.stringify({
      name: "payments",
      type: "module",
      scripts: { start: "node out/server.js", migrate: "node migrate.js" },
      dependencies: { fastify: "5", "fastify-plugin": "5", pg: "8" },
    }),
    "server.ts": server,
    "migrate.js": MIGRATE,
    "smoke.js": SMOKE,
  });
  await cp(FOLDER, join(directory, "idempotency"), { recursive: true });
  await symlink(join(PROJECT, "node_modules"), join(directory, "node_modules"));
  const options =
    "--strict --skipLibCheck --module nodenext --target es2023 --types node --rewriteRelativeImportExtensions";
  const tsc = [...options.split(" "), "--outDir", "out", "server.ts", "idempotency/reconcile.ts"];
  await promisify(execFile)(join(PROJECT, "node_modules", ".bin", "tsc"), tsc, { cwd: directory });

  const init = await idemproof(["init", "--yes", "--record-command", "node smoke.js"], { directory });
  expect(init.code, init.stdout + init.stderr).toBe(0);
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", "--seed", "7"], { directory });
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/POST \/payments( +✓){9} /);
});
