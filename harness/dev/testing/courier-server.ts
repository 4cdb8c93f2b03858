/**
 * A test service whose names hide or pretend who sends a request. `BROKEN` enables one bug in each route that has one.
 */
import { query, refusal, serve, transaction } from "./studio-kit.ts";

const { BROKEN } = process.env;

await query(`select pg_advisory_xact_lock(1);
  create table if not exists kisten (nr serial primary key, ort text, lage text default 'neu', stand timestamptz);
  create table if not exists zettel (nr serial primary key, kiste int references kisten);
  create table if not exists bons (nr int primary key, last_used_at timestamptz);
  create table if not exists kassen (nr int primary key, summe int);
  create table if not exists zahlen (zahl int primary key);
  create table if not exists gesehen (marke text primary key);
  create table if not exists sessions (nr serial primary key, wann text ${BROKEN ? "" : "unique"});
  insert into bons values (9, null) on conflict do nothing;
  insert into kassen values (1, 5000) on conflict do nothing`);

/** An error leaves the boxes for the next run. */
async function labelBoxes(): Promise<void> {
  const due = BROKEN ? "select nr from kisten" : "update kisten set lage = 'fertig' where lage = 'neu' returning nr";
  await query(`with due as (${due}) insert into zettel (kiste) select nr from due`).catch(() => undefined);
}

serve(
  {
    "POST /kisten": async ({ body }) => ({
      id: String(await query("insert into kisten (ort) values ($1) returning nr", body["ort"])),
    }),
    "POST /takt": labelBoxes,
    "POST /sync": labelBoxes,
    "PUT /kisten/:id": ({ id, body }) =>
      query(
        `update kisten set lage = $2, stand = $3 where nr = $1 ${BROKEN ? "" : "and coalesce(stand < $3, true)"}`,
        id,
        body["lage"],
        body["um"],
      ),
    "POST /bons/:id": ({ id, key }) =>
      transaction(async (run) => {
        if (!(await run("insert into gesehen values ($1) on conflict do nothing returning 1", key))) return;
        const unused = BROKEN ? "" : "and last_used_at is null";
        if (!(await run(`update bons set last_used_at = now() where nr = $1 ${unused} returning 1`, id)))
          throw refusal(409);
        await run("update kassen set summe = summe + 500");
      }),
    "POST /kurs": ({ body }) => query("insert into sessions (wann) values ($1) on conflict do nothing", body["wann"]),
    "POST /einwurf": ({ body }) =>
      transaction(async (run) => {
        const isNew = await run("insert into zahlen values ($1) on conflict do nothing returning 1", body["zahl"]);
        if (isNew) await run("update kassen set summe = summe + $1", body["wert"]);
      }),
  },
  async () => undefined,
);
