import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { openPool } from "./pool.ts";
import { Database } from "./testing/database.ts";

/** The code of the keep-alive timer in the kernel's list of TCP connections. */
const KEEP_ALIVE = "02";
/** The state code of an open connection. The list may still have an earlier connection with the same port. */
const ESTABLISHED = "01";

test("a connection notices that its server is gone without a word", { tags: "linux" }, async () => {
  await using database = await Database.start();
  const pool = openPool({ databaseUrl: database.url, poolSize: 1, leaseMs: 60_000 });
  const { rows } = await pool.query<{ port: number }>("select inet_client_port() as port");
  const local = `:${(rows[0]?.port ?? 0).toString(16).toUpperCase().padStart(4, "0")}`;
  const lines = (await readFile("/proc/net/tcp", "utf8")).split("\n").map((line) => line.trim().split(/\s+/));
  const [connection] = lines.filter(([, address, , state]) => address?.endsWith(local) && state === ESTABLISHED);
  expect(connection?.[5]?.split(":")[0]).toBe(KEEP_ALIVE);
  await pool.end();
});
