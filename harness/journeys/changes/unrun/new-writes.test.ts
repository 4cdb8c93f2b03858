import { describe, expect, test } from "vitest";
import {
  type Edits,
  type MarkedProject,
  markedRun,
  selectedAfter,
  unrunAfter,
} from "../../../dev/testing/marked-project.ts";
import { acceptingLine } from "../../../model/target/unrun-write.ts";

const HERE = "    // here";
const NODE: MarkedProject = {
  files: {
    "server.js": `import { book, one, audit, transaction, notify } from "./db.js";
const SPEND = "update points set total = total - 1 where id = $1";
app.post("/pay", async (req, res) => { /*@pay*/
  await transaction(async (tx) => { /*@pay*/
    const order = await one(tx, "select * from orders where id = $1"); /*sent reads*/
    await book(tx, order.total);
${HERE}
    if (order.isOld) await tx.query("update orders set is_old = false");
  });
  res.json(await prisma.order.create({ data: JSON.parse(req.body) })); /*sent writes orders*/
  await knex("stock").where({ id }).update({ free: 1 }); /*sent writes stock*/
  await knex("stock").where({ id }).first(); /*sent reads*/
  await queue.add("mail", {}); /*sent writes queue*/
  await fetch(rates); /*sent reads*/
});
app.post("/ship", async () => { /*@ship*/ await notify(); });
`,
    "db.js": `export const one = async (db, sql) => { /*@pay*/ return (await db.query(sql)).rows[0]; }; /*sent reads*/ /*sent writes wallets*/
export async function book(tx, amount) { /*@pay*/ await one(tx, "UPDATE wallets SET balance = balance + $1", [amount]); }
export const audit = (tx) => tx.query("insert into audit_logs (text) values ($1)");
export async function transaction(work) { /*@pay*/
  await pool.query("BEGIN"); /*sent reads*/
  return work(pool);
}
export async function notify() { /*@ship*/
  await fetch(mailer, { method: "POST" }); /*sent calls a provider*/
}
`,
    "smoke.js": "await fetch(url);",
    "target.yaml": "name: shop\n",
  },
  routes: { pay: ["orders", "wallets"], ship: ["parcels"] },
  unloaded: /smoke|scripts|web|migrations/,
};

const PYTHON: MarkedProject = {
  files: {
    "app.py": `from service import WalletService
class Orders:
    def pay(self, request):  #@pay
        order = Order.objects.get(id=request.id)  #sent reads
        order.save()  #sent writes orders
        Line.objects.create(order=order)  #sent writes lines
        self.session.add(Receipt())  #sent writes receipts
        self.session.execute(select(Order))  #sent reads
        send_mail.delay(order.id)  #sent writes celery
        if request.is_gift:
            pass  # here
        return order
`,
    "models.py": `class Order(Base):
    amount = Column(Integer)
`,
    "service.py": `class WalletService:
    def update(self, wallet):
        wallet.save()
    def find(self, id):
        return Wallet.objects.get(id=id)
`,
  },
  routes: { pay: ["orders"] },
  unloaded: /commands/,
};

const inHandler = (code: string): Edits => ({ "server.js": [HERE, `    ${code}`] });
const inView = (code: string): Edits => ({ "app.py": ["pass  # here", code] });
const namesAfter = (project: MarkedProject, edits: Edits) =>
  unrunAfter(project, edits).unrunWrites.map(({ name }) => name);

test("a new branch that books gets its line, its condition, and its request", () => {
  expect(unrunAfter(NODE, inHandler("if (req.body.giftWrap) await book(tx, -200);")).unrunWrites).toEqual([
    {
      name: "server.js > POST /pay > if req.body.giftWrap",
      file: "server.js",
      line: 7,
      calls: "book",
      effect: "writes wallets",
      within: "POST /pay",
      condition: "if req.body.giftWrap",
      nearestRequest: "POST /pay",
    },
  ]);
});

describe("an unrun block is asked about if it", () => {
  test.each([
    ["passes SQL to a helper that also reads", 'await one(tx, "delete from carts where id = $1");'],
    ["passes a constant with SQL", "await one(tx, SPEND, [1]);"],
    ["writes in a callback", "await transaction((other) => book(other, 1));"],
    ["calls a function that called a provider", "await notify();"],
    ["posts with a client that also reads", 'await fetch(bank, { method: "POST" });'],
    ["creates another model", "await prisma.gift.create({});"],
    ["deletes with a client that we saw", "await prisma.gift.deleteMany({});"],
    ["updates with a query builder", 'await knex("gifts").where({ id }).update({ a: 1 });'],
    ["adds a job", 'await queue.add("gift", {});'],
  ])("%s", (_, code) => {
    expect(namesAfter(NODE, inHandler(`if (gift) { ${code} }`))).toEqual(["server.js > POST /pay > if gift"]);
  });

  test.each([
    ["saves another object", "gift.save()"],
    ["adds to the session", "self.session.add(Gift())"],
    ["executes an update", "self.session.execute(update(Order).values(a=1))"],
    ["updates a query set", "Gift.objects.filter(a=1).update(b=2)"],
    ["sets a field of a model", "order.amount -= 100"],
    ["sets a field in a loop over models", "for one in self.session.query(Order): one.amount = 0"],
    ["queues a task", "wrap_gift.delay(order.id)"],
    ["calls an injected service that never ran", "self._wallet_service.update(order.wallet)"],
  ])("%s in Python", (_, code) => {
    expect(namesAfter(PYTHON, inView(code))).toEqual([
      expect.stringMatching(/^app.py > Orders.pay > (if request|for)/),
    ]);
  });
});

describe("an unrun block raises nothing if it", () => {
  test.each([
    ["logs", 'console.log("update orders set x", JSON.parse(text)); req.log.warn(order);'],
    ["writes a log table", "await audit(tx); await prisma.auditLog.create({});"],
    ["refuses", 'return res.status(409).json({ error: "delete from the cart first" });'],
    ["throws", 'throw new Error("update your address");'],
    ["reads", 'await transaction((other) => one(other, "select 1 from orders for update"));'],
    ["reads with a query builder", 'await knex("gifts").where({ id }).first(); await fetch(rates);'],
    ["changes memory", "seen.add(id); cache.delete(id); hash.update(text); res.send();"],
  ])("%s", (_, code) => {
    expect(namesAfter(NODE, inHandler(`if (gift) { ${code} }`))).toEqual([]);
  });

  test.each([
    "raise HTTPException(409, Order.objects.filter(a=1).count())",
    "fields.update(a=1); seen.add(order.id); logger.info(order)",
    "self.session.add(AuditLog(order))",
    "response.amount = order.amount; order.cached_label = 1",
    "return self._wallet_service.find(1)",
  ])("is `%s`", (code) => {
    expect(namesAfter(PYTHON, inView(code))).toEqual([]);
  });
});

test.each([
  ["WalletService", []],
  ["Visits", ["service.py > Cards.show"]],
])("an inherited method is that of the parent %s", (parent, names) => {
  const service = `${PYTHON.files["service.py"]}class Visits:\n    def find(self, id):\n        Visit().save()\n`;
  const added = `${service}class Cards(${parent}):\n    def show(self):\n        return self.find(1)\n`;
  const project = { ...PYTHON, files: { ...PYTHON.files, "service.py": service } };
  expect(namesAfter(project, { "service.py": added })).toEqual(names);
});

test("code that runs only at the start raises nothing, unlike the loop of a worker", () => {
  const added = `${NODE.files["db.js"]}function start() { /*@start*/ if (isDemo) book(pool, 1); }\nbook(pool, 2);`;
  expect(namesAfter(NODE, { "db.js": added })).toEqual([]);
  expect(namesAfter(NODE, { "db.js": added.replace("if (isDemo)", "for (;;) $&") })).toHaveLength(1);
});

test("a function with hundreds of new calls is watched in part, and its file is named", () => {
  const edits = inHandler(`${"String(1);".repeat(300)} if (gift) await book(tx, 1);`);
  expect(markedRun(NODE, edits).since.newCalls?.all).toHaveLength(200);
  expect(unrunAfter(NODE, edits)).toEqual({ unrunWrites: [], unwatched: ["server.js"] });
});

test("a block that ran raises nothing", () => {
  expect(namesAfter(NODE, inHandler("if (gift) await book(tx, 1); /*ran*/"))).toEqual([]);
});

test("an old write that never runs may be edited or moved", () => {
  const old = 'if (order.isOld) await tx.query("update orders set is_old = false");';
  expect(namesAfter(NODE, { "server.js": [old, old.replace("false", "null").replace("isOld", "isAged")] })).toEqual([]);
  const moved = { "server.js": [old, ""], "db.js": ["return work(pool);", `${old} return work(pool);`] } as const;
  expect(namesAfter(NODE, moved)).toEqual([]);
});

test.each([
  ["https://bank.test/refunds", []],
  ["https://bank.test/payouts", ["db.js > undo"]],
])("a call that moves to a new function with other arguments is new only at another address: %s", (url, names) => {
  const old = 'if (late) await fetch("https://bank.test/refunds", { method: "POST", body: order.id });';
  const project = { ...NODE, files: { ...NODE.files, "server.js": NODE.files["server.js"]?.replace(HERE, old) ?? "" } };
  const moved = `export const undo = (id) => fetch("${url}", { method: "POST", body: id });\nexport const audit`;
  expect(namesAfter(project, { "server.js": [old, ""], "db.js": ["export const audit", moved] })).toEqual(names);
});

test("a call that moves with other names of variables is not new, but one with other values is", () => {
  const old = 'await knex("stock").where({ id }).update({ free: 1 });';
  const movedAs = (call: string): Edits => ({
    "server.js": [old, ""],
    "db.js": ["return work(pool);", `if (a) ${call}`],
  });
  const kept = { ...NODE.files, "db.js": `${NODE.files["db.js"]}knex("a").update({}); /*sent writes a*/` };
  expect(namesAfter({ ...NODE, files: kept }, movedAs(old.replace("{ id }", "{ key }")))).toEqual([]);
  expect(namesAfter({ ...NODE, files: kept }, movedAs(old.replace("stock", "gifts")))).toHaveLength(1);
});

test("a renamed function is not new, and neither are its calls", () => {
  const old = `${NODE.files["server.js"]?.replace(HERE, "if (gift) await wrap(tx, order.id);")}
async function wrap(tx) { await tx.query("update gifts set wrapped = true"); }`;
  const project = { ...NODE, files: { ...NODE.files, "server.js": old } };
  const renamed = old.replaceAll("wrap(", "pack(");
  expect(namesAfter(project, { "server.js": renamed.replace("= true", "= false") })).toEqual([]);
  expect(namesAfter(project, { "server.js": renamed.replace("update gifts", "update cards") })).toEqual([
    "server.js > pack",
  ]);
});

test("the writes of a renamed file are not new, even if one is edited", () => {
  const old = 'export const gift = () => pool.query("update wallets set balance = 1");';
  const project = { ...NODE, files: { ...NODE.files, "gifts.js": old } };
  expect(namesAfter(project, { "gifts.js": null, "presents.js": old.replace("1", "2") })).toEqual([]);
});

test("a plain object that is named like a table is no row", () => {
  const added = `${PYTHON.files["service.py"]}def total(sums):\n    order = sums.get(1)\n    order.amount += 1\n`;
  expect(namesAfter(PYTHON, { "service.py": added })).toEqual([]);
  expect(namesAfter(PYTHON, { "service.py": `${added}    order.save()\n` })).toEqual(["service.py > total"]);
});

test("the name of a block keeps a negation", () => {
  expect(namesAfter(NODE, inHandler('if (order.status !== "paid") await book(tx, 1);'))).toEqual([
    "server.js > POST /pay > if order.status not paid",
  ]);
});

test("a copy of an edited call in a new branch is new", () => {
  const both = "if (gift) await book(tx, order.total);\n    await book(tx, order.sum); /*ran*/";
  expect(namesAfter(NODE, { "server.js": ["await book(tx, order.total);", both] })).toHaveLength(1);
});

test("a new function shares the question of the block that calls it", () => {
  const server = `${NODE.files["server.js"]?.replace(HERE, "if (gift) await wrap(tx);")}
async function wrap(tx) { await book(tx, 1); await wrap(tx); }
async function nightly() { if (due) await book(pool, 2); }`;
  expect(namesAfter(NODE, { "server.js": server })).toEqual(["server.js > POST /pay > if gift", "server.js > nightly"]);
});

test("a block names the unreached routes that lead to it", () => {
  const server = `${NODE.files["server.js"]}app.post("/gifts", wrap);\napp.post("/other", () => {});\nasync function wrap() { await book(pool, 1); }`;
  const unreached = ["gifts", "other"].map((name, at) => ({
    route: `POST /${name}`,
    code: { file: "server.js", line: 17 + at },
  }));
  expect(unrunAfter(NODE, { "server.js": server }, [], unreached).unrunWrites).toMatchObject([
    { routes: ["POST /gifts"] },
  ]);
});

test("only a route that the changes add to the snapshot is newly listed, whatever its spelling", () => {
  const old = "unreached:\n  from: router\n  POST /tips/:id: untested\n";
  const project = { ...NODE, files: { ...NODE.files, "smoke.routes.yaml": old } };
  const now = "unreached: { from: router, 'POST /tips/:tip': untested, POST /gifts: untested }\n# POST /old: untested";
  expect(markedRun(project, { "smoke.routes.yaml": now }).since.newlyListed).toEqual(["POST /gifts"]);
});

test.each([
  [{ isNewlyListed: true }, true],
  [{ isMarked: true }, true],
  [{}, undefined],
] as const)("the new code of an unreached route with %j is accepted: %s", (facts, isAccepted) => {
  const server = `${NODE.files["server.js"]}app.post("/gifts", () => book(pool, 1));`;
  const unreached = [{ route: "POST /gifts", code: { file: "server.js", line: 17 }, ...facts }];
  const { unrunWrites } = unrunAfter(NODE, { "server.js": server }, [], unreached);
  expect(unrunWrites.map((one) => one.isAccepted)).toEqual([isAccepted]);
});

test("new code is not accepted if only one of its routes is left untested", () => {
  const server = `${NODE.files["server.js"]}app.post("/gifts", wrap);\napp.post("/other", wrap);\nasync function wrap() { await book(pool, 1); }`;
  const unreached = [
    { route: "POST /gifts", code: { file: "server.js", line: 17 }, isMarked: true },
    { route: "POST /other", code: { file: "server.js", line: 18 } },
  ] as const;
  const [write] = unrunAfter(NODE, { "server.js": server }, [], unreached).unrunWrites;
  expect([write?.routes, write?.isAccepted]).toEqual([["POST /gifts", "POST /other"], undefined]);
});

test("a branch of a router that is written by hand names its route", () => {
  const edits = inHandler('if (req.url === "/gifts") {\n await book(tx, 1);\n} else if (req.url === "/other") {}');
  const unreached = ["gifts", "other"].map((name, at) => ({
    route: `POST /${name}`,
    code: { file: "server.js", line: 7 + 2 * at },
  }));
  expect(unrunAfter(NODE, edits, [], unreached).unrunWrites).toMatchObject([{ routes: ["POST /gifts"] }]);
});

test("a script that only imports the service is named, and a test, a migration, or a front end is not", () => {
  const code = 'await fetch(url, { method: "POST" }); await pool.query("update orders set a = 1");';
  const edits = {
    "scripts/bill.js": 'import { book } from "../db.js";\nexport const bill = () => book(pool, 5);',
    "scripts/pay.e2e.js": 'import { book } from "../db.js";\ntest(() => book(pool, 5));',
    "smoke.js": code,
    "migrations/2.js": code,
    "web/form.js": code,
  };
  expect(unrunAfter(NODE, edits)).toEqual({ unrunWrites: [], unwatched: ["scripts/bill.js"] });
  const unreached = [{ route: "POST /bills", code: { file: "scripts/bill.js", line: 2 } }];
  expect(unrunAfter(NODE, edits, [], unreached).unrunWrites).toMatchObject([{ routes: ["POST /bills"] }]);
});

test("the accepting line survives other lines, numbers, and layout, but covers no other branch", () => {
  const [write] = unrunAfter(NODE, inHandler("if (order.total > 100) await book(tx, 1);")).unrunWrites;
  expect(write && acceptingLine(write)).toBe("untestedCode.server.js > POST /pay > if order.total: accepted");
  const later = "\n\nif (order?.total >= 250) {\n await notify(); await book(tx, 2);\n}\nif (gift) await book(tx, 3);";
  const { unrunWrites } = unrunAfter(NODE, inHandler(later), [write?.name ?? ""]);
  expect(unrunWrites.map(({ isAccepted }) => isAccepted)).toEqual([true, undefined]);
  expect(unrunAfter(NODE, inHandler(later), ["server.js"]).unrunWrites.every((one) => one.isAccepted)).toBe(true);
});

test("the accepting line selects no route", () => {
  expect(selectedAfter(NODE, { "target.yaml": "name: shop\nuntestedCode.a.js > POST /pay > catch: accepted\n" })).toBe(
    "",
  );
});

test("a file that no hook can watch is named, and raises no question", () => {
  expect(unrunAfter(NODE, { "main.go": "package main" })).toEqual({ unrunWrites: [], unwatched: ["main.go"] });
  const silent = { ...NODE, coverage: { loadedFiles: new Set<string>(), silentProcesses: ["replica 0"] } };
  expect(unrunAfter(silent, inHandler("if (gift) await book(tx, 1);"))).toEqual({
    unrunWrites: [],
    unwatched: ["server.js"],
  });
});

describe("a file whose path looks like that of a test, a seed, or a migration", () => {
  const WRITE = 'export const gift = () => pool.query("update wallets set balance = 1");';
  const PATHS = ["spec/gifts.js", "gifts.test.js", "seeds/gifts.js", "migrations/v2.js", "gifts.config.js"];

  test.each(PATHS)("is watched if the service loads it: %s", (file) => {
    expect(namesAfter({ ...NODE, unloaded: /smoke/ }, { [file]: WRITE })).toEqual([`${file} > gift`]);
  });

  test.each(PATHS)("is watched if the service may load it later, and otherwise ignored: %s", (file) => {
    const project = { ...NODE, unloaded: /smoke|gifts|v2/ };
    expect(namesAfter(project, { ...inHandler(`if (late) await import("./${file}");`), [file]: WRITE })).toEqual([
      `${file} > gift`,
    ]);
    const ofService = `import { book } from "${file.includes("/") ? ".." : "."}/db.js";\n${WRITE}`;
    expect(unrunAfter(project, { [file]: ofService })).toEqual({ unrunWrites: [], unwatched: [] });
  });

  test("is watched if the service imports it by a computed name", () => {
    const edits = { "tests/gifts.js": WRITE, ...inHandler("await import(`./tests/${kind}.js`);") };
    expect(namesAfter({ ...NODE, unloaded: /smoke|tests/ }, edits)).toEqual(["tests/gifts.js > gift"]);
  });

  test("is watched if the service may load it through another such file", () => {
    const edits = { "spec/a.js": 'import "./b.js";', "spec/b.js": WRITE, ...inHandler('import("./spec/a.js");') };
    expect(namesAfter({ ...NODE, unloaded: /smoke|spec/ }, edits)).toEqual(["spec/b.js > gift"]);
  });

  test("is ignored if it merely has the name of a package that the service imports", () => {
    const files = { ...NODE.files, "package.json": '{ "dependencies": { "stripe": "1" } }' };
    const edits = { "tests/stripe.js": WRITE, ...inHandler('await import("stripe");') };
    const { unrunWrites, unwatched } = unrunAfter({ ...NODE, files, unloaded: /smoke|tests/ }, edits);
    expect([unrunWrites, unwatched]).toEqual([[], []]);
  });

  test("is only named if it is a migration that the service loads", () => {
    const migration = {
      "migrations/2.js": `export const up = () => { /*@start*/ };\n${WRITE.replace("gift", "down")}`,
    };
    const { unrunWrites, unwatched } = unrunAfter({ ...NODE, unloaded: /smoke/ }, migration);
    expect([unrunWrites, unwatched]).toEqual([[], ["migrations/2.js"]]);
  });

  test("is named if no hook can tell, unless it is clearly a test, a seed, or a migration", () => {
    const silent = { ...NODE, coverage: { loadedFiles: new Set<string>(), silentProcesses: ["replica 0"] } };
    const files = [...PATHS, "migrations/002.js", "spec/pay.go", "tests/pay_test.go", "src/test/PayTest.java"];
    const { unwatched } = unrunAfter(silent, Object.fromEntries(files.map((file) => [file, WRITE])));
    expect(unwatched).toEqual(["spec/gifts.js", "spec/pay.go"]);
  });

  test("excuses no write that moves from it into the service", () => {
    const project = { ...NODE, files: { ...NODE.files, "tests/gifts.js": WRITE }, unloaded: /smoke|tests/ };
    const edits = { "tests/gifts.js": null, "db.js": `${NODE.files["db.js"]}${WRITE}` };
    expect(namesAfter(project, edits)).toEqual(["db.js > gift"]);
  });
});

test("a write in nested branches names each condition that the test must meet", () => {
  const { unrunWrites } = unrunAfter(NODE, inHandler("if (req.body.isRefund) { if (order) await book(tx, -200); }"));
  expect(unrunWrites).toMatchObject([
    { name: "server.js > POST /pay > if order", condition: "if req.body.isRefund … if order" },
  ]);
});
