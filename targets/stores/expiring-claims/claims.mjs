// Two places for a claim. `claim` resolves to `mine`, `taken`, or `done`.

export function inRow({ pool, expiresMs, leaseMs }) {
  return {
    async claim(key) {
      const { rowCount } = await pool.query(
        `insert into claims values ($1, false, now(), now() + $2 * interval '1 ms')
         on conflict (key) do update set claimed_at = now(), expires_at = excluded.expires_at
         where not claims.is_done and (claims.expires_at < now() or claims.claimed_at < now() - $3 * interval '1 ms')`,
        [key, expiresMs, leaseMs],
      );
      if (rowCount === 1) return "mine";
      const { rows } = await pool.query("select is_done from claims where key = $1", [key]);
      return rows[0].is_done ? "done" : "taken";
    },
    complete: (key) => pool.query("update claims set is_done = true where key = $1", [key]),
  };
}

export async function inRedis({ expiresMs, leaseMs }) {
  const { createClient } = await import("@redis/client");
  const redis = createClient({ url: process.env.REDIS_URL, socket: { reconnectStrategy: 50 } });
  await redis.on("error", () => undefined).connect();
  const expiry = expiresMs === null ? {} : { PX: expiresMs };
  return {
    async claim(key) {
      const mine = JSON.stringify({ claimedAt: Date.now() });
      const found = await redis.set(`claim:${key}`, mine, { NX: true, GET: true, ...expiry });
      if (found === null) return "mine";
      if (found === "done") return "done";
      if (leaseMs === null || Date.now() - JSON.parse(found).claimedAt < leaseMs) return "taken";
      await redis.set(`claim:${key}`, mine, expiry);
      return "mine";
    },
    complete: (key) => redis.set(`claim:${key}`, "done"),
  };
}
