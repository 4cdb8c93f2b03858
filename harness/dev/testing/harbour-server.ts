/** A test service with defects that a run misses if it skips unlikely trials. `BROKEN=1` switches the defects on. */
import { type Call, query, type Routes, refusal, serve, transaction } from "./studio-kit.ts";

const isBroken = process.env["BROKEN"] === "1";
const SETTINGS = Array.from({ length: 12 }, (_, at) => `setting_${at}`);

await query(`select pg_advisory_xact_lock(1);
  create table if not exists boats (id int primary key, state text, name text, flag text, colour text, fuel int);
  create table if not exists departures (boat int primary key);
  create table if not exists scrap (boat int primary key, cents int);
  create table if not exists berths (owner text primary key, cents int);
  create table if not exists crates (id serial primary key, kilos int, state text default 'open');
  create table if not exists visits (id text primary key);
  create or replace view afloat as select id from boats where state = 'moored';
  ${SETTINGS.map((table) => `create table if not exists ${table} (id int);`).join("")}
  insert into boats values (701, 'moored', 'a', 'b', 'c', 5), (702, 'moored', 'a', 'b', 'c', 5) on conflict do nothing`);

const edit =
  (column: string) =>
  ({ id, body }: Call) =>
    query(`update boats set ${column} = $2 where id = $1`, id, body[column]);

const routes: Routes = {
  "PUT /boats/:id/name": edit("name"),
  "PUT /boats/:id/flag": edit("flag"),
  "PUT /boats/:id/colour": edit("colour"),
  // Without the lock, a boat can both depart and be scrapped. This route and `/scrap` write different rows, so the
  // database does not make one wait for the other.
  "POST /boats/:id/depart": ({ id }) =>
    transaction(async (sql) => {
      if (!isBroken) await sql("select from boats where id = $1 for update", id);
      if (!(await sql("select id from afloat where id = $1", id))) throw refusal(409);
      await sql("insert into departures values ($1) on conflict do nothing", id);
    }),
  "POST /boats/:id/scrap": ({ id }) =>
    transaction(async (sql) => {
      const boat = await sql("update boats set state = 'scrapped' where id = $1 and state = 'moored' returning id", id);
      if (!boat || (await sql("select boat from departures where boat = $1", id))) throw refusal(409);
      await sql("insert into scrap values ($1, 900)", id);
    }),
  // The harbour has only one berth. The insert statement itself checks that the berth is free, with no read before it.
  "POST /berths": async ({ key }) => {
    const insert = "insert into berths select $1, 300 where not exists (select from berths) on conflict do nothing";
    if (isBroken) await query(insert, key);
    else await transaction((sql) => sql("select pg_advisory_xact_lock(2)").then(() => sql(insert, key)));
    if (!(await query("select cents from berths where owner = $1", key))) throw refusal(409);
  },
  // If broken, the handler ignores an error in its last read. The commit then rolls back, and the update is lost.
  "PUT /boats/:id/fuel": ({ id, body }) =>
    transaction(async (sql) => {
      await sql("update boats set fuel = $2 where id = $1", id, body["amount"]);
      for (const table of SETTINGS)
        await sql(`select id from ${table}`).catch(
          (error) => (isBroken && table === SETTINGS.at(-1)) || Promise.reject(error),
        );
    }).then(() => query("select fuel from boats where id = $1", id)),
  "POST /crates": async ({ body }) => ({
    id: (await query("insert into crates (kilos) values ($1) returning id", body["kilos"]))?.[0],
  }),
  "POST /crates/:id/seal": ({ id }) => query("update crates set state = 'sealed' where id = $1 and state = 'open'", id),
  // The ship carries 9,000 kilos. Without the lock, two concurrent requests can each pass the check, and overload it.
  "POST /crates/:id/load": ({ id }) =>
    transaction(async (sql) => {
      if (!isBroken) await sql("select pg_advisory_xact_lock(3)");
      const crate = await sql("update crates set state = 'loaded' where id = $1 and state = 'sealed' returning id", id);
      if (!crate || (await sql("select 1 from crates where state = 'loaded' having sum(kilos) > 9000")))
        throw refusal(409);
    }),
  "POST /visits": ({ key }) => query("insert into visits values ($1) on conflict do nothing", key),
};

serve(routes, async () => undefined);
