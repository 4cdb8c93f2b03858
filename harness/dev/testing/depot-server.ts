/** A service whose defects are easy to miss in one try. `BROKEN` switches them on. Its test is depot-test.ts. */
import { randomUUID } from "node:crypto";
import { type Call, query, refusal, serve, transaction } from "./studio-kit.ts";

const { BROKEN } = process.env;
const BOOK = "insert into loads (cents) values ($1)";
let errors = 0;
let moves = 0;

await query(`select pg_advisory_xact_lock(1);
  create table if not exists slips (key text primary key, sent text);
  create table if not exists loads (id serial primary key, cents int);
  create or replace view loads_later as select * from loads`);

/** Claims the key, and returns true if it is new. The SQL has a different table alias each time. */
async function claim(run: typeof query, { key, sent }: Call): Promise<boolean> {
  const alias = `a${randomUUID().replace(/[^a-f]/g, "z")}`;
  if (await run(`insert into slips as ${alias} values ($1, $2) on conflict do nothing returning 1`, key, sent))
    return true;
  if (!(await run("select 1 from slips where key = $1 and sent = $2", key, sent))) throw refusal(422);
  return false;
}

function book(call: Call, onError: () => unknown = () => undefined, sql = BOOK) {
  return transaction(async (run) => {
    const isNew = await claim(run, call).catch(async (error: Error) => {
      if (BROKEN && !("status" in error)) await onError();
      throw error;
    });
    if (isNew) await run(sql, call.body["cents"]);
    return { cents: call.body["cents"], isNew };
  });
}

const bookAgain = ({ body }: Call) => query(BOOK, body["cents"]).catch(console.error);

serve(
  {
    // The first error comes from the experiment that learns how the service says no.
    "POST /rare": (call) => book(call, () => errors++ % 3 === 1 && bookAgain(call)),
    // A trial would wait for a plain timer, but not for a deadline.
    "POST /late": (call) =>
      book(call, () => AbortSignal.timeout(1_500).addEventListener("abort", () => bookAgain(call))),
    // After the experiments and the first baseline runs, this route writes through a view. So trials never see the original statement.
    "POST /moving": (call) => book(call, undefined, moves++ < 14 ? BOOK : BOOK.replace("loads", "loads_later")),
    "POST /replays": (call) => book(call).then((result) => (BROKEN && !result.isNew ? { cents: 0 } : result)),
    "POST /fields": (call) => book({ ...call, key: String(call.body["requestId"]), sent: BROKEN ? "" : call.sent }),
  },
  async () => undefined,
);
