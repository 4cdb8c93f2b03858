/** Generates the service that the journey benchmarks test. It has 100 tables. */

const TABLES = Array.from(
  { length: 100 },
  (_, n) => `create table if not exists t${n} (key text primary key, amount int);`,
);

export const SCHEMA = `select pg_advisory_xact_lock(1); ${TABLES.join("")}
  create table if not exists accounts (id int primary key, balance int); insert into accounts values (1, 0) on conflict do nothing`;

/**
 * Returns the source of the server, which runs `setup` first. Each route has its own key and table. All routes update
 * one balance, so any two of them can race.
 */
export function generatedServer(setup: string): string {
  return `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
${setup}
createServer(async ({ url, headers }, response) => {
  if (url === "/") return response.end();
  const db = await pool.connect();
  try {
    await db.query("begin");
    const claim = await db.query(\`insert into t\${url.length} values ($1, 5) on conflict do nothing\`, [headers["idempotency-key"]]);
    if (claim.rowCount > 0) await db.query("update accounts set balance = balance + 5");
    await db.query("commit");
  } catch {
    await db.query("rollback");
    response.statusCode = 500;
  }
  db.release();
  response.end();
}).listen(process.env.PORT, "127.0.0.1");`;
}

/** The source of the test script. Its arguments are the number of routes and the number of calls per route. */
export const TEST = `const [routes, calls] = process.argv.slice(2).map(Number);
for (let n = 0; n < routes * calls; n += 1) {
  const headers = { "idempotency-key": crypto.randomUUID() };
  await fetch(process.env.IDEMPROOF_URL + "/" + "x".repeat(1 + (n % routes)), { method: "POST", headers });
}`;
