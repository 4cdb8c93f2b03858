import pg from "pg";

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  max: 20,
  // If this process freezes, the database ends its transaction, and a retry can continue.
  options: "-c idle_in_transaction_session_timeout=1000",
});
// Without these listeners a lost connection ends the process.
pool.on("error", () => undefined);
pool.on("connect", (client) => client.on("error", () => undefined));
