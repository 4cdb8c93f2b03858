import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sourceText } from "../../core/source-line.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { LineHook } from "../hooks/line-hook.ts";
import { Reaper } from "../process/reaper.ts";
import type { SourceFile } from "../source/project-files.ts";
import { startPostgres } from "../stores/postgres/postgres.ts";
import { startRedis } from "../stores/redis/redis.ts";
import { SentLines } from "./sent-lines.ts";

const NODE_PATH = join(import.meta.dirname, "../../../../node_modules");

const FILES = {
  "db.cjs": `const pool = new (require("pg").Pool)({ connectionString: process.env.URL, max: 1 });
    exports.one = async (sql) => (await pool.query(sql)).rows[0];`,
  "app.mjs": `import { createServer, get } from "node:http"; import { one } from "./db.cjs";
    const server = createServer((_, response) => response.end()).listen(0, "127.0.0.1", () => Promise.all([1, 2, 3].map(work)).then(() => process.exit()));
    async function work() {
      await one("SELECT 'secret' FROM pg_am");
      await inner();
      await fetch("http://127.0.0.1:" + server.address().port + "/charges?token=1", { method: "POST" });
    }
    async function inner() {
      await new Promise((done) => get({ host: "127.0.0.1", port: server.address().port, path: "/rates" }, done));
      await one(["select * from", "pg_language"].join(" "));
    }`,
  "sitecustomize.py": "print('own settings')",
  "app.py": `import http.client
def charge():
    http.client.HTTPConnection("127.0.0.1").putrequest("POST", "/charges")
charge()`,
};

async function sentBy(
  reaper: Reaper,
  directory: string,
  command: string,
  own: Record<string, string>,
  texts: readonly SourceFile[] = [],
) {
  using hook = await LineHook.add(reaper, directory, "all");
  hook.switchOn();
  const [env, log] = [{ PATH: process.env["PATH"] ?? "", ...own }, join(directory, "log")];
  const { exited } = await reaper.start({
    file: "/bin/sh",
    args: ["-c", command],
    env,
    directory,
    log,
    secrets: [],
    stopSignal: "SIGTERM",
  });
  expect((await exited).code).toBe(0);
  const sent = new SentLines(hook.root, [], () => texts).read(hook.newNotes());
  return [...new Set(sent.map(({ text, source }) => `${text}: ${sourceText(source.slice(0, 2))}`))].sort();
}

test("requests that wait for one connection keep their own lines, and a query wrapper gives way to its caller", async () => {
  const directory = await temporaryFiles(FILES);
  await using reaper = new Reaper();
  const { url } = await startPostgres(reaper, directory);
  const env = { URL: url, NODE_PATH };
  expect(await sentBy(reaper, directory, "node app.mjs", env)).toEqual([
    "GET /rates: app.mjs:9, called from app.mjs:5",
    "POST /charges: app.mjs:6, called from app.mjs:2",
    "select * from pg_language: app.mjs:10, called from app.mjs:5",
    "select ? from pg_am: app.mjs:4, called from app.mjs:2",
  ]);
});

test("Python names its line, and still runs the sitecustomize of the project", async () => {
  const directory = await temporaryFiles(FILES);
  await using reaper = new Reaper();
  expect(await sentBy(reaper, directory, "python3 app.py > out", { PYTHONPATH: directory })).toEqual([
    "POST /charges: app.py:3",
  ]);
  expect(await readFile(join(directory, "out"), "utf8")).toBe("own settings\n");
});

test("Python names the class that has inherited a handler from the project or from a package", async () => {
  const base = `import http.client
class Base:
    def handle(self):
        self.save()
    def save(self):
        http.client.HTTPConnection("127.0.0.1").putrequest("POST", self.path)`;
  const directory = await temporaryFiles({
    "base.py": base,
    "site-packages/views.py": base,
    "app.py": `import base, views
class Cards(base.Base):
    path = "/cards"
class Tags(views.Base):
    path = "/tags"
class Orders(base.Base):
    path = "/orders"
    def save(self):
        super().save()
def logged(method):
    def wrapper(self, one): method(self, one)
    return wrapper
class View:
    @logged
    def dispatch(self, one): one().handle()
for one in Cards, Tags, Orders: View().dispatch(one)`,
  });
  await using reaper = new Reaper();
  const sent = await sentBy(reaper, directory, "python3 app.py", { PYTHONPATH: join(directory, "site-packages") });
  expect(sent).toEqual([
    "POST /cards: app.py:2 (class Cards), called from base.py:4",
    "POST /orders: app.py:9, called from base.py:4",
    "POST /tags: app.py:4 (class Tags), called from app.py:15",
  ]);
});

test("Node.js names the class that has inherited a handler", async () => {
  const files = {
    "base.cjs": `module.exports = class Base {
      create() { require("http").get({ socketPath: "none", path: this.path }).on("error", () => {}); }
    };`,
    "app.cjs": `const Base = require("./base.cjs");
class Cards extends Base {
  path = "/cards";
}
class Orders extends Base {
  path = "/orders";
  create() { super.create(); }
}
for (const one of [new Cards(), new Orders()]) setImmediate(one.create.bind(one));`,
  };
  const texts = Object.entries(files).map(([path, text]) => ({ path, text }));
  await using reaper = new Reaper();
  expect(await sentBy(reaper, await temporaryFiles(files), "node app.cjs", {}, texts)).toEqual([
    "GET /cards: base.cjs:2, called from app.cjs:2 (class Cards)",
    "GET /orders: app.cjs:7",
  ]);
});

test("generated code, a middleware, a compiled await, and the start of a library's poll are not blamed", async () => {
  const directory = await temporaryFiles({
    "node_modules/shop/index.js": `const call = exports.call = (path) => require("http").get({ socketPath: "none", path }).on("error", () => {});
      exports.lazy = (path) => ({ then: (done) => done(call(path)) });
      exports.use = (middleware) => middleware(() => call("/handler"));
      exports.poll = async () => { await new Promise((done) => setTimeout(done, 1100)); call("/poll"); };`,
    "client.cjs": `/* This is code generated by Prisma. */ exports.create = () => require("shop").call("/generated");`,
    "app.cjs": `const shop = require("shop");
      require("./client.cjs").create();
      shop.use((next) => next());
      shop.poll();
      function adopt(value) { return new Promise((resolve) => resolve(value)); }
      adopt(shop.lazy("/lazy"));
      const send = (path) => shop.call(path);
      send("/wrapped");`,
  });
  await using reaper = new Reaper();
  expect(await sentBy(reaper, directory, "node app.cjs", {})).toEqual([
    "GET /generated: app.cjs:2",
    "GET /handler: ",
    "GET /lazy: ",
    "GET /poll: ",
    "GET /wrapped: app.cjs:8",
  ]);
});

test("a command of Redis has its line, and a transaction has that of its exec", async () => {
  const directory = await temporaryFiles({
    "app.cjs": `require("@redis/client").createClient({ url: process.env.URL }).connect().then(async (redis) => {
      await redis.get("lock:17");
      await redis.multi().incr("total").exec();
      process.exit();
    });`,
  });
  await using reaper = new Reaper();
  const { url } = await startRedis(reaper, directory, { secrets: [], signal: new AbortController().signal });
  expect(await sentBy(reaper, directory, "node app.cjs", { URL: url, NODE_PATH })).toEqual([
    "get lock:?: app.cjs:2",
    "multi; incr total; exec: app.cjs:3",
  ]);
});

test("a query that Prisma sends in a later tick has its line, unless two lines share that tick", async () => {
  const directory = await temporaryFiles({
    "node_modules/@prisma/client/runtime/client.js": `const batch = [];
      const send = () => batch.splice(0).map((one) => one());
      exports.find = (path) => new Promise((done) => {
        const call = () => require("http").get({ socketPath: "none", path }).on("error", done);
        if (batch.push(call) === 1) process.nextTick(send);
      });`,
    "app.cjs": `const { find } = require("@prisma/client/runtime/client.js");
      find("/first").then(async () => {
        await find("/alone");
        find("/one");
        find("/other");
      });`,
  });
  await using reaper = new Reaper();
  expect(await sentBy(reaper, directory, "node app.cjs", {})).toEqual([
    "GET /alone: app.cjs:3",
    "GET /first: ",
    "GET /one: ",
    "GET /other: ",
  ]);
});

test("a lazy query keeps its line through the hook of a model, and through an adapter that defers it", async () => {
  const directory = await temporaryFiles({
    "node_modules/sails-mysql/index.js": "exports.defer = (work) => setImmediate(work);",
    "node_modules/waterline/lib/waterline.js": `const call = (path, done) => require("http").get({ socketPath: "none", path }).on("error", done);
      exports.create = (path, before = require("sails-mysql").defer) => ({ then: (done) => before(() => call(path, done)) });`,
    "app.cjs": `const { create } = require("waterline/lib/waterline.js");
      function beforeCreate(proceed) {
        proceed();
      }
      create("/first").then(async () => {
        await create("/hooked", beforeCreate);
        await create("/deferred");
      });`,
  });
  await using reaper = new Reaper();
  expect(await sentBy(reaper, directory, "node app.cjs", {})).toEqual([
    "GET /deferred: app.cjs:7",
    "GET /first: ",
    "GET /hooked: app.cjs:6",
  ]);
});
