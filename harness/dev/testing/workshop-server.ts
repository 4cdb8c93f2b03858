/**
 * A correct test service with ambiguous ids: rows in `parts`, in `tickets`, and in four bench tables all have the id 1.
 * Its JSON fields have names such as `a` and `b`, which do not reveal the table to which an id belongs.
 */
import { query, refusal, serve } from "./studio-kit.ts";

await query(`create table if not exists parts (id serial primary key, used boolean);
  create table if not exists tickets (id serial primary key, state text, owner int);
  create table if not exists owners (id serial primary key);
  insert into parts values (1, false) on conflict do nothing`);
const BENCHES = ["bench_a", "bench_b", "bench_c", "bench_d"];
for (const bench of BENCHES)
  await query(`create table if not exists ${bench} (id int primary key, used boolean);
    insert into ${bench} values (1, false) on conflict do nothing`);

serve(
  {
    "POST /owners": async () => ({ id: (await query("insert into owners default values returning id"))?.[0] }),
    "POST /owners/:id/open": async ({ id }) => ({
      n: (await query("insert into tickets (state, owner) values ('open', $1) returning id", id))?.[0],
    }),
    "POST /parts/fit": async ({ body }) => {
      if (!(await query("update parts set used = true where id = $1 returning id", body["a"]))) throw refusal(404);
      await query("update tickets set state = 'fitted' where id = $1 and state = 'open'", body["b"]);
      for (const bench of BENCHES) await query(`update ${bench} set used = true`);
    },
    "POST /close": async ({ body }) => {
      const closing = "update tickets set state = 'closed' where id = $1 and state = 'fitted' returning id";
      if (!(await query(closing, body["b"]))) throw refusal(409);
    },
  },
  async () => undefined,
);
