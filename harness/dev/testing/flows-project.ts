/**
 * A test service that handles one request at a time, so single requests cannot race. But flows can: a flow is a
 * sequence of requests, such as "add a coupon, then check out".
 *
 * Unless FIXED is set, four flows have a defect: a later request relies on an earlier request's check, which may be
 * outdated by then. Each of these defects needs a different repair. The flow that edits a page is always correct.
 */

const SERVER = `import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const FIXED = process.env.FIXED === "1";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
await pool.query(\`select pg_advisory_xact_lock(1);
  create table if not exists users (id serial primary key, email text unique, token uuid default gen_random_uuid());
  create table if not exists courses (id serial primary key, places int);
  create table if not exists enrolments (id serial primary key, course_id int references courses, user_id int references users, status text, unique (course_id, user_id));
  create table if not exists coupons (code text primary key, uses int, most int);
  create table if not exists carts (user_id int primary key, coupon text);
  create table if not exists orders (id serial primary key, user_id int, total int);
  create table if not exists visits (id serial primary key, slot text, patient text);
  create table if not exists bills (id serial primary key, number int, status text);
  create table if not exists pages (id int primary key, body text, version int);
  insert into coupons values ('SPRING', 0, 500) on conflict do nothing;
  insert into pages values (1, 'old', 7) on conflict do nothing\`);
const free = async (row, id) =>
  (await row("select places - (select count(*) from enrolments where course_id = $1 and status = 'in')::int as free from courses where id = $1", [id])).free;
const ROUTES = {
  "POST /users": (row, { email }) => row("insert into users (email) values ($1) on conflict do nothing returning token", [email]),
  "POST /courses": (row, { places }) => row("insert into courses (places) values ($1) returning id", [places]),
  "GET /courses/:id": async (row, { id }) => ({ free: await free(row, id) }),
  "POST /courses/:id/enrol": async (row, { id, user }) =>
    row("insert into enrolments (course_id, user_id, status) values ($1, $2, $3) on conflict do nothing returning status",
      [id, user, FIXED && (await free(row, id)) < 1 ? "waiting" : "in"]),
  "GET /coupons": (row) => row("select code from coupons"),
  "PUT /cart": async (row, { user, coupon }) =>
    (await row("select from coupons where code = $1 and uses < most", [coupon])) &&
    row("insert into carts values ($1, $2) on conflict (user_id) do update set coupon = $2 returning coupon", [user, coupon]),
  "POST /checkout": async (row, { user }) => {
    const cart = await row("delete from carts where user_id = $1 returning coupon", [user]);
    const used = cart && (await row(\`update coupons set uses = uses + 1 where code = $1 \${FIXED ? "and uses < most" : ""} returning code\`, [cart.coupon]));
    return cart && row("insert into orders (user_id, total) values ($1, $2) returning id", [user, used ? 900 : 1000]);
  },
  "GET /slots": (row) => row("select array(select unnest('{09:00,10:00,11:00}'::text[]) except select slot from visits order by 1) as slots"),
  "POST /visits": async (row, { slot, patient }) =>
    !(FIXED && (await row("select from visits where slot = $1", [slot]))) &&
    row("insert into visits (slot, patient) values ($1, $2) returning id", [slot, patient]),
  "GET /bills/next": (row) => row("select coalesce(max(number), 0) + 1 as next from bills"),
  "POST /bills": (row, { number }) => row("insert into bills (number, status) values ($1, 'draft') returning id", [number]),
  "POST /bills/:id/issue": (row, { id }) =>
    row(\`update bills set status = 'issued' where id = $1 and status = 'draft'
      \${FIXED ? "and number not in (select number from bills where status = 'issued')" : ""} returning id\`, [id]),
  "GET /page": (row) => row("select * from pages"),
  "PUT /page": (row, { body, version }) =>
    row("update pages set body = $1, version = version + 1 where version = $2 or $3 returning version", [body, version, !FIXED]),
};
createServer(async (request, response) => {
  const handle = ROUTES[request.method + " " + request.url.replace(/\\d+/, ":id")];
  if (!handle) return response.writeHead(request.url === "/" ? 200 : 404).end();
  const client = await pool.connect();
  const row = async (...query) => (await client.query(...query)).rows[0];
  try {
    const [body, token] = [JSON.parse((await text(request)) || "{}"), request.headers.authorization?.slice(7)];
    await row("begin");
    await row("select pg_advisory_xact_lock(1)");
    const user = token && (await row("select id from users where token = $1", [token]))?.id;
    const result = await handle(row, { ...body, user, id: /\\d+/.exec(request.url)?.[0] });
    await row("commit");
    response.writeHead(result ? 200 : 409, { "content-type": "application/json" }).end(JSON.stringify(result || {}));
  } catch {
    await row("rollback").catch(() => {});
    response.writeHead(500).end();
  }
  client.release();
}).listen(process.env.PORT, "127.0.0.1");`;

const SMOKE = `const send = async (method, path, body, token) => {
  const headers = { "content-type": "application/json", ...(token && { authorization: "Bearer " + token }) };
  const response = await fetch(process.env.IDEMPROOF_URL + path, { method, headers, body: body && JSON.stringify(body) });
  if (!response.ok) throw new Error(path);
  return response.json();
};
const { token } = await send("POST", "/users", { email: crypto.randomUUID() + "@example.com" });
const course = await send("POST", "/courses", { places: 30 });
await send("GET", "/courses/" + course.id, undefined, token);
await send("POST", "/courses/" + course.id + "/enrol", {}, token);
await send("PUT", "/cart", { coupon: (await send("GET", "/coupons")).code }, token);
await send("POST", "/checkout", {}, token);
await send("POST", "/visits", { slot: (await send("GET", "/slots")).slots[0], patient: "Ann" });
const bill = await send("POST", "/bills", { number: (await send("GET", "/bills/next")).next });
await send("POST", "/bills/" + bill.id + "/issue", {});
await send("PUT", "/page", { body: "new", version: (await send("GET", "/page")).version });`;

export function flowsProject(isFixed: boolean, journey: object = {}): Record<string, string> {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", FIXED: String(Number(isFixed)) };
  const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true };
  const name = isFixed ? "correct-flows" : "broken-flows";
  const journeys = { smoke: { command: "node smoke.mjs", ...journey } };
  return { "server.mjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": JSON.stringify({ name, start, journeys }) };
}

/** A shop with its data in JSON files. Unless FIXED is set, orders do not recheck the stock, nor tickets the seats. */
const FILE_SHOP = `import { randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
const { FIXED, DATA_DIR, PORT } = process.env;
for (const name of ["carts", "orders", "holds", "tickets"]) mkdirSync(DATA_DIR + "/" + name, { recursive: true });
const read = (name) => JSON.parse(readFileSync(DATA_DIR + "/" + name + ".json", "utf8"));
const write = (name, value) => (writeFileSync(DATA_DIR + "/" + name + ".json", JSON.stringify(value, null, 2)), value);
const has = (folder, id) => readdirSync(DATA_DIR + "/" + folder).includes(id + ".json");
const hasRoom = () => readdirSync(DATA_DIR + "/tickets").length < read("hall").most;
const ROUTES = {
  "/open": () => write("hall", { most: 5 }) && write("shop", { products: [{ id: "mug", stock: 500, orders: [] }] }),
  "/carts": ({ quantity }, id = randomUUID()) => read("shop").products[0].stock >= quantity && write("carts/" + id, { id, quantity }),
  "/orders": ({ cart }) => {
    const [shop, { quantity }] = [read("shop"), read("carts/" + cart)];
    if (has("orders", cart) || (FIXED && shop.products[0].stock < quantity)) return false;
    shop.products[0].stock -= quantity;
    shop.products[0].orders.push(cart);
    return write("shop", shop) && write("orders/" + cart, { cart, quantity, status: "confirmed" });
  },
  "/holds": (_, id = randomUUID()) => hasRoom() && write("holds/" + id, { id }),
  "/tickets": ({ hold }) => has("holds", hold) && !has("tickets", hold) && (!FIXED || hasRoom()) && write("tickets/" + hold, { hold }),
};
createServer(async (request, response) => {
  const body = await text(request);
  let result = request.method === "GET";
  try {
    result ||= ROUTES[request.url](JSON.parse(body));
  } catch {}
  response.writeHead(result ? 200 : 409, { "content-type": "application/json" }).end(JSON.stringify(result || {}));
}).listen(PORT, "127.0.0.1");`;

const FILE_SMOKE = `${SMOKE.slice(0, SMOKE.indexOf("const { token }"))}await send("POST", "/open", {});
await send("POST", "/orders", { cart: (await send("POST", "/carts", { quantity: 2 })).id });
await send("POST", "/tickets", { hold: (await send("POST", "/holds", {})).id });`;

export function fileShopProject(isFixed: boolean): Record<string, string> {
  const env = { PORT: "${port}", DATA_DIR: "data", ...(isFixed && { FIXED: "1" }) };
  const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true, replicas: 1 };
  const journeys = {
    smoke: { command: "node smoke.mjs", routes: { "POST /carts": "allowed", "POST /holds": "allowed" } },
  };
  const target = JSON.stringify({ name: "file-shop", start, journeys });
  return { "server.mjs": FILE_SHOP, "smoke.mjs": FILE_SMOKE, "target.yaml": target };
}
