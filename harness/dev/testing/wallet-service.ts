/**
 * The source of a small service with a registration, a login, and dependent requests, for tests of recorded traffic.
 */

/** `store` is code that defines `insert(table, row)`, `find(table, where)`, `once(key, body, work)`, and `ready`. */
function serviceWith(store: string): string {
  return `${store}
const { randomBytes } = require("node:crypto");
const routes = new Map();
const app = { post: (path, handler) => routes.set("POST " + path, handler), get: (path, handler) => routes.set("GET " + path, handler) };
const owns = async (req, id) => (await find("wallets", { owner: req.user })).some((one) => one.id === Number(id));
app.post("/register", async (req) => {
  const { email, password } = req.body;
  if (!email || !password) return [400, { error: "email and password are required" }];
  if ((await find("users", { email })).length > 0) return [409, { error: "taken" }];
  return [201, { id: await insert("users", { email, password }) }];
});
app.post("/login", async (req) => {
  const { email, password } = req.body;
  const [user] = await find("users", { email, password });
  if (!user) return [401, { error: "wrong password" }];
  const token = randomBytes(16).toString("hex");
  await insert("sessions", { token, owner: user.id });
  if (process.env.COOKIES) return [200, { user: { id: user.id } }, { "set-cookie": "sid=" + token + "; HttpOnly" }];
  return [200, { data: { accessToken: token }, user: { id: user.id } }];
});
app.post("/wallets", async (req) => [201, { id: await insert("wallets", { owner: req.user }) }]);
app.post("/wallets/:id/deposits", async (req) => {
  if (!(await owns(req, req.id))) return [404, { error: "no such wallet" }];
  return [201, { id: await insert("entries", { wallet: Number(req.id), amount: Number(req.body.amount), note: "" }) }];
});
app.post("/transfers", async (req) => {
  const { from, to, amount, note } = req.body;
  const key = req.headers["idempotency-key"];
  if (!key) return [400, { error: "the header Idempotency-Key is required" }];
  if (from === to || !(await owns(req, from)) || !(await owns(req, to))) return [404, { error: "no such wallet" }];
  if (!(amount > 0)) return [400, { error: "amount must be positive" }];
  return once(req.user + " " + key, JSON.stringify(req.body), async (insert, find) => {
    if ((await find("entries", { wallet: from })).reduce((sum, one) => sum + one.amount, 0) < amount) return [402, { error: "insufficient funds" }];
    await insert("entries", { wallet: from, amount: -amount, note });
    return [201, { id: await insert("entries", { wallet: to, amount, note }) }];
  });
});
const purses = new Map();
const purseOf = (req) => purses.get(req.user) ?? 0;
app.post("/top-ups", async (req) => {
  if (req.body.amount > Number(process.env.TOP_UP_MAX ?? 1000000)) return [400, { error: "too much" }];
  return [201, { balance: purses.set(req.user, purseOf(req) + req.body.amount).get(req.user) }];
});
app.post("/payouts", async (req) => {
  if (req.body.wallet !== undefined && typeof req.body.wallet !== "string") return [400, { error: "wallet must be a string" }];
  if (req.body.wallet !== undefined && !(await owns(req, req.body.wallet))) return [404, { error: "no such wallet" }];
  if (purseOf(req) < req.body.amount) return [422, { error: "no funds" }];
  return [201, { balance: purses.set(req.user, purseOf(req) - req.body.amount).get(req.user) }];
});
app.post("/withdrawals", routes.get("POST /payouts"));
const banks = new Set();
app.post("/accounts", async (req) => [banks.size < banks.add(req.body.id).size ? 201 : 409]);
app.post("/fees", async (req) => [banks.has(req.body.account) ? 201 : 404]);
const customers = new Map();
const customerOf = (req) => customers.get(req.headers["x-api-key"]);
app.post("/open/customers", async ({ body: { customer_xid: xid } }) => {
  if (xid.length !== 36 || customers.has("key-" + xid)) return [500];
  customers.set("key-" + xid, { isOn: false });
  return [200, { token: "key-" + xid }];
});
const switchTo = (isOn) => async (req) => customerOf(req).isOn === isOn ? [400] : [200, Object.assign(customerOf(req), { isOn })];
app.post("/open/card/on", switchTo(true));
app.post("/open/card/off", switchTo(false));
app.post("/open/card/loads", async (req) => [customerOf(req).isOn ? 201 : 404]);
app.post("/billing/run", async () => [200]);
app.post("/pin/update", async () => [200]);
app.post("/exports", async (req) => [307, {}, { location: req.body.to }]);
const server = require("node:http").createServer(async (request, response) => {
  const text = await require("node:stream/consumers").text(request);
  const token = process.env.COOKIES ? /sid=(\\w+)/.exec(request.headers.cookie)?.[1] : request.headers.authorization?.slice(7);
  const handler = routes.get(request.method + " " + request.url.replace(/\\d+/, ":id"));
  const answer = async () => {
    if (!handler) return [request.url === "/" ? 200 : 404];
    const [session] = await find("sessions", { token: token ?? "" });
    if (!session && !/register|login|open/.test(request.url)) return [401, { error: "log in first" }];
    const body = text.startsWith("{") ? JSON.parse(text) : Object.fromEntries(new URLSearchParams(text));
    return handler({ id: /\\d+/.exec(request.url)?.[0], headers: request.headers, user: session?.owner, body });
  };
  const [status, result = {}, headers = {}] = await answer().catch((error) => [error instanceof SyntaxError ? 400 : 503]);
  response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(result));
});
ready.then(() => server.listen(process.env.PORT, "127.0.0.1", () => console.log(server.address().port)));`;
}

/** The PostgreSQL version. `pg` is the path of the `pg` package. */
export function walletsInPostgres(pg: string): string {
  return serviceWith(`
const pool = new (require(${JSON.stringify(pg)}).Pool)({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => {}).on("connect", (db) => db.on("error", () => {}));
const insertIn = (db) => async (table, row) => (await db.query("insert into " + table + " (" + Object.keys(row) + ") values (" + Object.keys(row).map((_, at) => "$" + (at + 1)) + ") returning id", Object.values(row))).rows[0].id;
const findIn = (db) => async (table, where) => (await db.query("select * from " + table + " where " + Object.keys(where).map((name, at) => name + " = $" + (at + 1)).join(" and "), Object.values(where))).rows;
const [insert, find] = [insertIn(pool), findIn(pool)];
const once = async (key, body, work) => {
  const db = await pool.connect();
  try {
    await db.query("begin");
    await db.query("select pg_advisory_xact_lock(hashtext($1))", [key]);
    const [known] = await findIn(db)("idempotency_keys", { key });
    const result = !known ? await work(insertIn(db), findIn(db)) : known.body === body ? JSON.parse(known.response) : [422, { error: "another payload" }];
    if (!known) await insertIn(db)("idempotency_keys", { key, body, response: JSON.stringify(result) });
    await db.query("commit");
    db.release();
    return result;
  } catch (error) {
    db.release(error);
    throw error;
  }
};
const ready = pool.query(\`select pg_advisory_xact_lock(1);
  create table if not exists users (id serial primary key, email text unique, password text);
  create table if not exists sessions (id serial primary key, token text, owner int);
  create table if not exists wallets (id serial primary key, owner int);
  create table if not exists entries (id serial primary key, wallet int, amount int, note text);
  create table if not exists idempotency_keys (id serial primary key, key text unique, body text, response text)\`);`);
}

/** A script that signs up and makes one transfer at `$IDEMPROOF_URL`. */
export function walletClient(password: string): string {
  return `
let token;
const post = async (path, body, headers) => (await fetch(process.env.IDEMPROOF_URL + path, {
  method: "POST", redirect: "manual", body: JSON.stringify(body),
  headers: { "content-type": "application/json", ...(token && { authorization: "Bearer " + token }), ...headers },
})).json();
const user = { email: "mia@shop.example", password: "${password}" };
await post("/register", user);
token = (await post("/login", user)).data.accessToken;
const [from, to] = [await post("/wallets", {}), await post("/wallets", {})];
await post("/wallets/" + from.id + "/deposits", { amount: 100 });
await post("/transfers", { from: from.id, to: to.id, amount: 60, note: "rent" }, { "idempotency-key": "k1" });`;
}
