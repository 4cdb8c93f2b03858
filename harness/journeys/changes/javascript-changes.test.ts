import { expect, test } from "vitest";
import { type Edits, selectedAfter } from "../../dev/testing/marked-project.ts";

const routes = {
  join: ["users"],
  pay: ["payments", "users"],
  ship: ["shipments", "outbox"],
  refund: ["refunds", "payments"],
};
const files = {
  "src/app.ts": `import express from "express";
import "./patches.js";
import { once, release, connect } from "./keys.js";
import * as money from "@/money";
import { settings } from "./settings.js";
import { sendMails, recover, sweep } from "./jobs.js";
const app = express();
app.use(express.json());
app.use(limiter);
app.post("/join", (request: Request) => { /*@join*/ connect(); release(); return "joined"; });
app.post("/pay", once, async () => { /*@pay*/ connect(); await money.charge().catch(() => "retry"); });
app.post("/ship", async () => { /*@ship*/ try { return settings.carrier; } catch { release(); (await import("../lazy/undo.js")).undo(); } });
app.post("/refund", once, money.refund);
app.post("/untested", () => { return "untested"; });
app.use((error, request, response, next) => { response.status(500); });
setInterval(sendMails, 100);
setInterval(recover, 60000);
setInterval(sweep, 3000);
console.log("ready");
app.listen(settings.port);`,
  "src/keys.ts": `let pool;
const LEASE_MS = 5000;
export function once() { /*@pay,refund*/ if (isUsed(LEASE_MS)) return replay(); }
function replay() { return "stored"; }
export function release() { /*@join*/ return "released" + ids.map(() => { /*@join*/ return "each"; }); }
export function connect() { /*@join,pay*/ pool ??= open(); }
function open() { /*@join*/ return "serializable"; }`,
  "src/money.ts": `import { lock } from "./locks.js";
export const charge = async () => { /*@pay*/ lock("charge"); };
export function refund() { /*@refund*/ const LEASE_MS = 1; return "refund" + LEASE_MS; }`,
  "src/locks.ts": `export function lock() { /*@pay*/ }\nexport function noLock() {}`,
  "src/settings.ts": `export const settings = { port: 80, carrier: "post" };`,
  "src/patches.ts": "globalThis.load = (name) => import(`../lazy/kinds/${name}.js`);",
  "src/jobs.ts": `export function sendMails() { /*@idle,join-job,pay*/ query("select 1 from outbox for update"); }
export function recover() { return "recovered"; }
export function sweep() { /*@join*/ orm.sweep(1); }`,
  "src/parseDockerfile.ts": "export function parse() { /*@pay*/ return 1; }",
  "src/routes.ts": 'router.post("/ship", once, parcels.ship);',
  "lazy/kinds/card.ts": "export default () => 1;",
  "src/plugin.ts": "export const run = () => 1;",
  "lazy/undo.ts": `export function undo() { return "undone"; }`,
  "tools/report.ts": "console.table(1); write(1);",
  "tools/seed.ts": "insert(1);",
  "src/money.test.ts": `import { refund } from "./money.js"; test(refund);`,
  "package.json": '{ "scripts": { "seed": "tsx tools/seed.ts" } }',
  "smoke.js": "",
};
const project = { files, routes, unloaded: /^(tools|lazy|smoke)|test|plugin/ };
const app = (old: string, now: string): Edits => ({ "src/app.ts": [old, now] });
const added = (code: string): Edits => app("app.listen", `${code}\napp.listen`);
const GIFTS = `const router = Router(); router.use(auth); router.post("/", () => { give(); }); export default router;`;

test.each<[string, Edits, string]>([
  ["a handler", app('"joined"', '"in"'), "join"],
  ["a handler in another file", { "src/money.ts": ['"refund"', "1"] }, "refund"],
  ["a shared function", { "src/keys.ts": ["isUsed", "wasUsed"] }, "pay refund"],
  ["a lost await", app("await money", "money"), "pay"],
  ["a comment and quotes", app('"joined";', "'joined' // in\n"), "no start"],
  ["a type", app("request: Request", "request: unknown"), "no start"],
  ["a cast", app('"joined"', '"joined" as string'), "no start"],
  ["a new import", added('import { z } from "zod";'), ""],
  ["a new function and a new constant", added("const LIMIT = Number(5); function helper() { return LIMIT; }"), ""],
  ["a new route", added('app.post("/gift", once, () => money.charge());'), ""],
  ["a route with a wrapped method", added('app.postInTransaction("/gift", {}, () => 1);'), ""],
  ["the version of the package", { "package.json": ["{", '{ "version": "2",'] }, "no start"],
  [
    "a new router",
    { ...added('import gifts from "./gifts.js"; app.use("/gifts", gifts);'), "src/gifts.ts": GIFTS },
    "+",
  ],
  ["a route that the test does not send", app('return "untested"', "return 1"), "join pay ship"],
  ["a log line at the start", app('"ready"', '"up"'), ""],
  ["a constant", { "src/keys.ts": ["5000", "5"] }, "join pay refund"],
  ["a setting that one route reads", { "src/settings.ts": ['"post"', "1"] }, "ship"],
  ["a setting that the start reads", { "src/settings.ts": ["80", "81"] }, "+"],
  ["an import that now means another function", { "src/money.ts": ["{ lock }", "{ noLock as lock }"] }, "pay"],
  [
    "a new function that hides a global one",
    { "src/keys.ts": ["let pool;", "let pool; const isUsed = () => false;"] },
    "pay refund",
  ],
  ["the middleware of a route", app('"/refund", once,', '"/refund",'), "refund"],
  ["a removed middleware", app("app.use(limiter);", ""), "join pay ship +"],
  [
    "the order of middleware",
    app("app.use(express.json());\napp.use(limiter);", "app.use(limiter); app.use(express.json());"),
    "join pay ship +",
  ],
  ["a middleware in a new constant", added("const used = app.use(cache);"), "+"],
  ["a removed import for its effect", app('import "./patches.js";', ""), "join pay ship +"],
  ["a replay that no request ran", { "src/keys.ts": ['"stored"', "1"] }, "join pay refund"],
  ["a callback for an error", app('"retry"', "1"), "pay"],
  ["a function that another route needs after an error", { "src/keys.ts": ['"released"', "1"] }, "join ship"],
  ["a callback in that function", { "src/keys.ts": ['"each"', "1"] }, "join ship"],
  ["a file that is loaded after an error", { "lazy/undo.ts": ['"undone"', "1"] }, "ship"],
  ["the error handler", app("500", "200"), "join pay ship +"],
  ["the error handler that one refusal ran", app("response.status(500)", "/*@join*/ response.status(200)"), "join +"],
  ["a new error handler", added("function swallow(error, a, b, c) {} app.use(swallow);"), "+"],
  ["a job that polls a table", { "src/jobs.ts": [" for update", ""] }, "pay ship"],
  ["a job that never ran", { "src/jobs.ts": ['"recovered"', "1"] }, "join pay +"],
  ["a new timer", added("const timer = setInterval(() => clean(), 1000);"), "+"],
  ["a file in a folder of computed imports", { "lazy/kinds/card.ts": ["1", "2"] }, "+"],
  ["a file that nothing imports", { "src/plugin.ts": ["1", "2"] }, ""],
  ["a file with the name of a container file", { "src/parseDockerfile.ts": ["1", "2"] }, "pay"],
  [
    "a handler, with a new import and a new helper",
    {
      "src/money.ts": files["src/money.ts"]
        .replace('lock("charge")', "lock(wait(z))")
        .concat('\nimport { z } from "zod"; function wait() {}'),
    },
    "pay",
  ],
  [
    "a new function that a route ran",
    { "src/locks.ts": ["export function noLock", "export function hold() { /*@ship*/ }\n$&"] },
    "ship",
  ],
  ["a removed function", { "src/locks.ts": ["export function noLock() {}", ""] }, "pay"],
  ["a route whose handler is in another file", { "src/routes.ts": ["once, ", ""] }, "ship"],
  [
    "a file that is too large to parse",
    { "src/locks.ts": `${files["src/locks.ts"]}//${"x".repeat(400_000)}` },
    "pay +",
  ],
  ["a deleted file", { "src/plugin.ts": null }, "+"],
  ["a script that the service does not use", { "tools/report.ts": ["write(1)", "write(2)"] }, ""],
  ["the script of the seed", { "tools/seed.ts": ["1", "2"] }, "+"],
  ["a unit test", { "src/money.test.ts": ["test(", "it("] }, ""],
  ["unknown syntax", app('"joined"', "%%"), "join pay ship +"],
])("a change of %s selects the routes that depend on it", (_, edits, selected) => {
  expect(selectedAfter(project, edits)).toBe(selected);
});

test("a route that ran no function of the project counts as changed", () => {
  expect(selectedAfter({ ...project, routes: { ...routes, proxy: ["x"] } }, app('"joined"', "1"))).toBe("join proxy");
});

const COMMON = {
  "app.js": `const handlers = require("./handlers");
createServer(({ url }) => { /*@start,join,pay,ship,refund*/ if (url === "/pay") return handlers.pay(); if (url === "/ship") return handlers.ship(); });`,
  "handlers.js": `function pay() { /*@pay*/ return 1; }\nmodule.exports = { pay, ship() { /*@ship*/ return 2; } };`,
};

test.each<[string, Edits, string]>([
  ["a handler", { "handlers.js": ["1", "3"] }, "pay"],
  ["an exported method", { "handlers.js": ["2", "3"] }, "ship"],
  ["a new export", { "handlers.js": ["{ pay,", "{ pay, gift: () => 1,"] }, ""],
  ["the router", { "app.js": ["return handlers.pay", "handlers.pay"] }, "all"],
])("with CommonJS and a router that is written by hand, a change of %s selects its routes", (_, edits, selected) => {
  expect(selectedAfter({ ...project, files: COMMON }, edits)).toBe(selected);
});

const NEST = {
  "main.ts": `import { Shop } from "./shop"; async function start() { /*@start*/ const app = await create(Shop); app.listen(80); } start();`,
  "shop.ts": `import { Payment, Payments, Input, Filter } from "./payments";
@Controller() class Api {
  constructor(private payments: Payments) { /*@start*/ }
  @Post("pay") @UseInterceptors(Once) pay(@Body() input: Input) { /*@pay*/ return this.payments.create(input); }
  @Post("ship") ship() { /*@ship*/ }
  @Post() untested() { return 1; }
}
@Controller() class Users { @Post() all() { /*@join,refund*/ } }
@Module({ controllers: [Api, Users], providers: [Payments, Filter], imports: [Orm.with([Payment])] }) export class Shop {}`,
  "payments.ts": `@Entity() export class Payment { @Column({ unique: true }) key: string; }
export class Input { @Min(1) amount: number; }
@Injectable() export class Payments {
  constructor(private store: Store) { /*@start*/ }
  create() { /*@pay*/ try {} catch { this.undo(); } }
  undo() { return "undone"; }
  @Cron("daily") expire() { return "expired"; }
}
@Catch() export class Filter { catch() { return 500; } }`,
};

test.each<[string, Edits, string]>([
  ["a decorator of a route", { "shop.ts": ["@UseInterceptors(Once)", ""] }, "pay"],
  ["the input of a route", { "payments.ts": ["@Min(1)", "@Min(0)"] }, "pay +"],
  ["an entity", { "payments.ts": ["unique: true", ""] }, "pay refund"],
  ["a constructor", { "payments.ts": ["store: Store", "store: Cache"] }, "pay +"],
  ["a method for errors", { "payments.ts": ['"undone"', "1"] }, "pay"],
  ["a new method", { "payments.ts": ["undo() {", "list() {} undo() {"] }, "+"],
  [
    "a new controller",
    {
      "shop.ts": [
        "@Module({ controllers: [",
        "@Controller() class Gifts { @Post() give() {} }\n@Module({ controllers: [Gifts, ",
      ],
    },
    "+",
  ],
  ["a timed method", { "payments.ts": ['"expired"', "1"] }, "pay +"],
  ["an exception filter", { "payments.ts": ["500", "200"] }, "pay +"],
  ["an exception filter that one refusal ran", { "payments.ts": ["return 500", "/*@join*/ return 200"] }, "join +"],
  ["the providers", { "shop.ts": ["[Payments, Filter]", "[Payments]"] }, "all"],
])("with decorated classes, a change of %s selects its routes", (_, edits, selected) => {
  expect(selectedAfter({ ...project, files: NEST }, edits)).toBe(selected);
});
