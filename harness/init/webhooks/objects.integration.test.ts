import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { freePort } from "../../service/network/port.ts";
import { readTarget } from "../../target-file/target-file.ts";

const SERVER = `
  const db = new (require(${JSON.stringify(join(PROJECT, "node_modules", "libsql"))}))(process.env.DB_FILE, { timeout: 5000 });
  db.exec("create table if not exists bookings (id integer primary key, name text unique, charge text, state text)");
  db.exec("create table if not exists tickets (id integer primary key, booking int)");
  const find = (column, value) => db.prepare("select * from bookings where " + column + " = ?").all(String(value))[0];
  const set = (state, id) => db.prepare("update bookings set state = ? where id = ?").run(state, id);
  async function handle({ method, url, headers }, body) {
    if (method === "GET") return [200, {}];
    if (url === "/bookings") {
      const name = headers["idempotency-key"];
      if (!name) return [400, {}];
      db.prepare("insert or ignore into bookings values (null, ?, ?, 'open')").run(name, "ch_" + crypto.randomUUID());
      const { id, charge } = find("name", name);
      return [201, { id, charge }];
    }
    const booking = url === "/webhooks/bank" ? find("charge", body.source_id) : find("id", url.split("/")[2]);
    if (!booking) return [404, {}];
    if (url.endsWith("/cancel")) return booking.state === "cancelled" ? [409, {}] : (set("cancelled", booking.id), [200, {}]);
    const charge = await (await fetch(process.env.BANK_URL + "/charges/" + booking.charge)).json().catch(() => ({}));
    if (charge.status === "settled" && booking.state !== "paid") {
      set("paid", booking.id);
      db.prepare("insert into tickets values (null, ?)").run(booking.id);
    }
    return [200, {}];
  }
  require("node:http").createServer(async (request, response) => {
    const text = await require("node:stream/consumers").text(request);
    const [status, body] = await (async () => handle(request, JSON.parse(text || "{}")))().catch(() => [400, {}]);
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(process.env.PORT, "127.0.0.1");`;

const PARTIAL = `
start:
  command: exec node server.js
  replicas: 1
  env: { PORT: "\${port}", DB_FILE: "\${scratch}/app.db", BANK_URL: "\${dependency.bank}" }
`;

test("a webhook that needs a value of an operation's response gets that setup, and comes again after another action", async () => {
  const curl = `curl -X POST 127.0.0.1:${await freePort()}`;
  const json = "-H 'Content-Type: application/json' -d";
  const first = `${curl}/bookings -H 'Idempotency-Key: 4f1c' ${json} '{"seats":1}'`;
  const webhook = `${curl}/webhooks/bank ${json} '{"event_id":"evt_1","source_id":"ch_1"}'`;
  const directory = await temporaryFiles({
    "server.js": SERVER,
    "target.yaml": PARTIAL,
    "README.md": [first, webhook, `${curl}/bookings/1/cancel`].join("\n"),
  });
  const words = ["init", "target.yaml", "--yes", "--skip-database-check", "--", first];
  const { code, stderr } = await idemproof(words, { directory });
  expect(code, stderr).toBe(0);
  const { written } = await readTarget(join(directory, "target.yaml"));
  const request = {
    path: "/webhooks/bank",
    body: { event_id: "evt-${booking_id}", source_id: "${booking_id_of_webhook}" },
  };
  expect(written, stderr).toMatchObject({
    dependencies: { bank: { respond: { "GET /charges/*": { body: { status: "settled" } } } } },
    operations: { "bank-again": { request } },
    deliveries: {
      bank: {
        id: "/event_id",
        setup: { charge: { request: { path: "/bookings" }, value: "/charge" } },
        body: { source_id: "${charge}" },
      },
    },
    related: {
      "bank-after-cancel": {
        setup: {
          booking_id: { value: "/id", more: { booking_id_of_webhook: { value: "/charge" } } },
          first_delivery: { request },
        },
        inOrder: ["bank-again", "cancel"],
      },
    },
  });
}, 240_000);
