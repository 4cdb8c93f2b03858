/**
 * A service with HTML pages, for journeys from a browser. All its ids and tokens are random, so a recording replays
 * only if each is linked to its source. Without `FIXED=1`, two concurrent payments of one order both succeed.
 */
import { join } from "node:path";
import { PROJECT } from "./command.ts";

export const TICKET_SHOP = {
  "package.json": '{ "scripts": { "start": "node server.js" } }',
  "server.js": String.raw`
const { randomBytes, randomUUID } = require("node:crypto");
const { Pool } = require(${JSON.stringify(join(PROJECT, "node_modules", "pg"))});
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
const rows = async (sql, ...values) => (await pool.query(sql, values)).rows;
const tables = "select pg_advisory_xact_lock(1); create table if not exists users (email text primary key, password text);" +
  "create table if not exists sessions (id text primary key, email text);" +
  "create table if not exists orders (id uuid primary key, number serial, email text, seat text, paid int default 0, photo text)";

async function respond(request, response) {
  const { method, url, headers } = request;
  const page = (html, status = 200) => response.writeHead(status, { "content-type": "text/html" }).end(html);
  const go = (location) => response.writeHead(303, { location }).end();
  if (url === "/health") return page("ok");
  const cookies = new URLSearchParams((headers.cookie ?? "").replaceAll("; ", "&"));
  const csrf = cookies.get("csrf") ?? "+" + randomBytes(16).toString("base64");
  response.setHeader("set-cookie", "csrf=" + encodeURIComponent(csrf) + "; Path=/");
  const form = (action, button, fields = "", more = "") => '<form method="post" action="' + action + '" ' + more +
    '><input type="hidden" name="_csrf" value="' + csrf.replaceAll("+", "&#43;") + '">' + fields + "<button>" + button + "</button></form>";
  const account = '<input name="email" aria-label="Email"><input type="password" name="password" aria-label="Password">';
  const body = method === "POST" ? Object.fromEntries(await new Response(request, { headers }).formData()) : {};
  if (method === "POST" && body._csrf !== csrf) return page("bad CSRF token", 403);
  const route = method + " " + url.replace(/[\da-f-]{36}/, ":id");
  if (route === "GET /signup") return page(form("/signup", "Sign up", account));
  if (route === "GET /login") return page(form("/login", "Log in", account));
  if (route === "POST /signup") {
    await rows("insert into users values ($1, md5($2)) on conflict do nothing", body.email, body.password);
    return go("/login");
  }
  if (route === "POST /login") {
    const [session] = await rows("insert into sessions select $1, email from users where email = $2 and password = md5($3) returning id",
      randomUUID(), body.email, body.password);
    if (!session) return page(form("/login", "Log in", account));
    response.setHeader("set-cookie", "sid=" + session.id + "; Path=/; HttpOnly");
    return go("/orders");
  }
  const [user] = await rows("select email from sessions where id = $1", cookies.get("sid"));
  if (!user) return go("/login");
  const id = url.split("/")[2];
  if (route === "GET /orders") {
    const orders = await rows("select * from orders where email = $1 order by number", user.email);
    return page(form("/orders", "Order", '<input name="seat" aria-label="Seat">') + form("/logout", "Log out") +
      orders.map((one) => one.paid
        ? form("/orders/" + one.id + "/photo", "Upload", '<input type="file" name="photo">', 'enctype="multipart/form-data"')
        : form("/orders/" + one.id + "/pay", "Pay " + one.seat)).join(""));
  }
  if (route === "POST /logout") return rows("delete from sessions where id = $1", cookies.get("sid")).then(() => go("/login"));
  if (route === "POST /orders") {
    await rows("insert into orders (id, email, seat) values ($1, $2, $3)", randomUUID(), user.email, body.seat);
    return go("/orders");
  }
  const [order] = route.includes(":id") ? await rows("select * from orders where id = $1 and email = $2", id, user.email) : [];
  if (!order) return page("not found", 404);
  if (route === "POST /orders/:id/photo") {
    const photo = Buffer.from(await body.photo.arrayBuffer()).toString("hex");
    if (!order.paid || !photo.startsWith("ffd8")) return page("a paid order needs a JPEG", 422);
    await rows("update orders set photo = $2 where id = $1", id, photo);
  } else if (!order.paid)
    await rows("update orders set paid = paid + 40 where id = $1" + (process.env.FIXED === "1" ? " and paid = 0" : ""), id);
  return go("/orders");
}

pool.query(tables).then(() => require("node:http")
  .createServer((request, response) => respond(request, response).catch(() => response.writeHead(500).end()))
  .listen(process.env.PORT, "127.0.0.1"));`,
};
