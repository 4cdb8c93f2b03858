// A naive middleware in place of a library. It follows the IETF draft, but mishandles two users and database errors.
export async function idempotency(app, pool) {
  await pool.query(`
    select pg_advisory_xact_lock(1);
    create table if not exists idempotency_keys (key text primary key, request text, response text)`);
  app.addHook("preHandler", async (request, reply) => {
    if (request.method !== "POST") return;
    const [key, body] = [request.headers["idempotency-key"], JSON.stringify(request.body)];
    if (!key) return reply.code(400).send();
    const claim = await pool.query("insert into idempotency_keys values ($1, $2) on conflict do nothing", [key, body]);
    if (claim.rowCount === 1) {
      request.key = key;
      return;
    }
    const [first] = (await pool.query("select * from idempotency_keys where key = $1", [key])).rows;
    if (first && first.request !== body) return reply.code(422).send();
    return first?.response ? reply.code(201).type("application/json").send(first.response) : reply.code(409).send();
  });
  app.addHook("onSend", async ({ key }, reply, response) => {
    if (key && reply.statusCode !== 201) await pool.query("delete from idempotency_keys where key = $1", [key]);
    else if (key) await pool.query("update idempotency_keys set response = $2 where key = $1", [key, response]);
  });
}
