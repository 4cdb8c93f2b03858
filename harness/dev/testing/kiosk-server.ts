/** A test service whose names are in none of Idemproof's word lists. `BROKEN` enables one bug in each route. */
import { createHmac, randomUUID } from "node:crypto";
import { type Call, type Query, query, refusal, serve, transaction } from "./studio-kit.ts";

const { BROKEN, BANK_URL, KIOSK_PHRASE = "" } = process.env;

await query(`select pg_advisory_xact_lock(1);
  create table if not exists kassen (nr int primary key, stand int);
  create table if not exists pakete (nr text primary key, lage text, folge int);
  create table if not exists gesehen (marke text primary key);
  create table if not exists eingang (nr serial primary key, neu int);
  create table if not exists termine (nr serial primary key, wann text ${BROKEN ? "" : "unique"});
  create table if not exists leute (wer text primary key);
  create table if not exists ausweise (nr text primary key, wer text);
  create table if not exists mieten (nr serial primary key, wer text);
  create table if not exists belege (nr serial primary key, wert int);
  create table if not exists zettel (nr serial primary key, satz text);
  insert into ausweise values ('erster-ausweis', 'ada'), ('zweiter-ausweis', 'ada') on conflict do nothing;
  insert into leute values ('ada') on conflict do nothing;
  insert into kassen values (1, 5000) on conflict do nothing`);

const headerOf = ({ response }: Call, name: string) => response.req.headers[name];
const claim = (run: Query, mark: unknown) =>
  run("insert into gesehen values ($1) on conflict do nothing returning 1", mark);
const bank = (key: string, body: object) =>
  fetch(`${BANK_URL}/einzug`, { method: "POST", headers: { "idempotency-key": key }, body: JSON.stringify(body) });

function book(mark: unknown, amount: unknown, also?: (run: Query, isNew: boolean) => Promise<unknown>) {
  return transaction(async (run) => {
    const isNew = (await claim(run, mark)) !== undefined;
    if (isNew) await run("update kassen set stand = stand + $1", amount);
    await also?.(run, isNew);
  });
}

function rent(mark: string, user: unknown) {
  return transaction(async (run) => {
    if (await claim(run, mark)) await run("insert into mieten (wer) values ($1)", user);
  });
}

function setState({ body }: Call) {
  const upsert = "insert into pakete values ($1, $2, $3) on conflict (nr) do update set lage = $2, folge = $3";
  return query(`${upsert} ${BROKEN ? "" : "where pakete.folge < $3"}`, body["paket"], body["lage"], body["folge"]);
}

serve(
  {
    "POST /lage": setState,
    "POST /auftrag": async ({ key }) => {
      const { id } = (await (await bank(key, {})).json()) as { id?: string };
      await query("insert into pakete values ($1, 'offen') on conflict do nothing", id);
      return { id };
    },
    "POST /antwort": async ({ body }) => {
      const found = await query("update pakete set lage = 'fertig' where nr = $1 returning 1", body["paket"]);
      if (!found && !BROKEN) throw refusal(503);
    },
    "POST /siegel": async (call) => {
      const digest = createHmac("sha256", KIOSK_PHRASE).update(call.sent.replace(/^\S+ /, "")).digest("hex");
      if (headerOf(call, "x-siegel") !== digest) throw refusal(400);
      await book(
        BROKEN ? createHmac("md5", "").update(call.sent).digest("hex") : call.body["marke"],
        call.body["wert"],
      );
    },
    "POST /laden": ({ body }) => book(`${BROKEN ? "" : body["laden"]}:${body["marke"]}`, body["wert"]),
    "POST /stempel": () => (BROKEN ? query("update kassen set stand = stand + 1") : book("stempel", 1)),
    "POST /termin": ({ body }) => query("insert into termine (wann) values ($1) on conflict do nothing", body["wann"]),
    "POST /kauf": ({ key, body }) =>
      book(key, body["wert"], async (_, isNew) => {
        const { status = 200 } = isNew ? await bank(key, body) : {};
        if (status >= (BROKEN ? 500 : 400)) throw refusal(status);
      }),
    // An urgent request ignores its key, so only the next one can show it.
    "POST /stapel": ({ body }) =>
      book(BROKEN && body["eilig"] ? randomUUID() : body["code"], body["wert"], (run, isNew) =>
        run("insert into eingang (neu) values ($1)", Number(isNew)),
      ),
    "POST /einlass": async ({ body }) => ({
      id: String(
        await query(
          "insert into ausweise select $1, wer from leute where wer = $2 returning nr",
          randomUUID(),
          body["wer"],
        ),
      ),
    }),
    "POST /konto": async (call) => {
      const [token, user] =
        (await query("select nr, wer from ausweise where nr = $1", headerOf(call, "x-ausweis"))) ?? [];
      if (user === undefined) throw refusal(403);
      await book(`${BROKEN ? token : user}:${call.key}`, 300);
    },
    "POST /abruf": ({ key }) =>
      book(key, 300, async (_, isNew) => {
        const { status = 200 } = isNew ? await bank(key, { vorgang: "blau" }) : {};
        if (status >= (BROKEN ? 500 : 400)) throw refusal(status);
      }),
    "POST /miete": (call) => rent(`${BROKEN ? "" : headerOf(call, "x-wer")}:${call.key}`, headerOf(call, "x-wer")),
    "POST /pacht": async (call) => {
      const [token, user] =
        (await query("select nr, wer from ausweise where nr = $1", headerOf(call, "x-ausweis"))) ?? [];
      if (user === undefined) throw refusal(401);
      await rent(`${BROKEN ? token : user}:${call.key}`, user);
    },
    "POST /beleg": () =>
      transaction(async (run) => {
        if (!(await claim(run, "beleg"))) throw refusal(409);
        await run("insert into belege (wert) select 450 from generate_series(1, $1)", BROKEN ? 2 : 1);
      }),
    "POST /preis": async ({ key }) => ({ brutto: (await claim(query, key)) || !BROKEN ? 535 : 450 }),
    "POST /zettel": ({ body }) =>
      transaction(async (run) => {
        if (BROKEN || (await claim(run, body["pfand"])))
          await run("insert into zettel (satz) values ($1)", body["satz"]);
      }),
  },
  async () => undefined,
);
