import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import type { Report } from "../../../report/report.ts";

const SERVER = join(import.meta.dirname, "..", "..", "..", "dev", "testing", "related-server.js");

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-related-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

interface Described {
  readonly operations?: object;
  readonly deliveries: object;
  readonly related: object;
}

function event(receiver: string, type: string, object: object, created = 1_700_000_000) {
  return { webhook: `POST /${receiver}/hook`, id: "/id", body: { id: "${message}", type, created, data: { object } } };
}

function twoEvents(name: string): Described {
  const [first, second] = ["checkout.session.completed", "invoice.paid"].map((type) =>
    event(name, type, { id: "${operation}" }),
  );
  return {
    deliveries: { [`${name}-1`]: first, [`${name}-2`]: second },
    related: { [name]: { same: [`${name}-1`, `${name}-2`] } },
  };
}

function pageAndEvent(name: string): Described {
  const order = { request: { path: `/${name}/orders`, body: { name: "${operation}" } }, value: "/id" };
  return {
    operations: { [`${name}-page`]: { request: { method: "GET", path: `/${name}/return?id=\${order}` } } },
    deliveries: { [`${name}-hook`]: event(name, "order.paid", { id: "${order}" }) },
    related: { [name]: { setup: { order }, same: [`${name}-page`, `${name}-hook`] } },
  };
}

function subscription(name: string, hasRead = false): Described {
  const events = ["active", "past_due", "canceled"].map((status, index) => {
    const object = { id: "sub_${operation}", status, seats: 5 - index };
    const type = `customer.subscription.${["created", "updated", "deleted"][index]}`;
    return [`${name}-${index + 1}`, event(name, type, object, 1_700_000_000 + 60 * index)] as const;
  });
  const read = hasRead && { read: `GET /${name}/state?id=sub_\${operation}` };
  return {
    deliveries: Object.fromEntries(events),
    related: { [name]: { inOrder: events.map(([one]) => one), ...read } },
  };
}

function orderAndEvent(name: string): Described {
  const request = { method: "POST", path: `/${name}/orders`, body: { name: "${operation}" } };
  return {
    operations: { [`${name}-order`]: { request } },
    deliveries: { [`${name}-paid`]: event(name, "order.paid", { id: "${operation}" }) },
    related: { [name]: { inOrder: [`${name}-order`, `${name}-paid`] } },
  };
}

async function run(name: string, groups: readonly Described[], others: object = {}) {
  const merged = (key: keyof Described) => Object.assign({}, ...groups.map((group) => group[key]));
  const urls = { DATABASE_URL: "${postgres}", MAIL_URL: "${dependency.mail}", STRIPE_URL: "${dependency.stripe}" };
  const target = await writeTargetFolder(join(folder, name), {
    start: { command: `exec ${process.execPath} ${SERVER}`, env: { PORT: "${port}", ...urls }, replicas: 2 },
    dependencies: { mail: { respond: { "POST /send": { status: 200, body: {} } } }, stripe: { preset: "stripe" } },
    operations: Object.keys(merged("operations")).length > 0 ? merged("operations") : undefined,
    ...{ deliveries: merged("deliveries"), related: merged("related"), effects: undefined, ...others },
  });
  const reports = join(target, "reports");
  const ran = await idemproof(["run", `${target}/target.yaml#related`, "--quick", "--report-dir", reports]);
  const text = await readFile(join(reports, "report.json"), "utf8").catch(() => expect.fail(ran.stderr));
  const report: Report = JSON.parse(text);
  const violations = report.invariants.flatMap((one) => one.violations);
  const leads = (report.causes ?? []).flatMap((cause) => violations.filter(({ id }) => id === cause.violation));
  const causes = leads.map(({ message, harm, advice }) => `${message.replace(/:.*/s, "")}: ${harm} ${advice?.id}`);
  return { ...ran, report, causes: causes.sort() };
}

test.concurrent("correct receivers of one fact pass, and a row for each event raises a question", async () => {
  const groups = ["grant-once", "job-grant-once", "two-mails", "seat-by-event"].map(twoEvents);
  const { code, stdout, report } = await run("same-right", [...groups, pageAndEvent("fulfil-locked")]);
  expect(code, stdout).toBe(0);
  expect(report.weakEvidence?.map(({ name }) => name)).toEqual(["paid", "seats"]);
  expect(report.orders?.find(({ endpoint }) => endpoint.includes("page and"))?.played).toBeGreaterThan(2);
});

test.concurrent("each way to take effect twice is a cause of its own", async () => {
  const groups = ["grant-twice", "job-grant-twice", "balance-twice", "mail-twice"].map(twoEvents);
  const { code, stdout, causes } = await run("same-wrong", [...groups, pageAndEvent("fulfil-race")]);
  expect(code, stdout).toBe(1);
  expect(causes).toEqual([
    "balance-twice: twice one-effect-per-object",
    "fulfil-race: twice lock-the-object",
    "grant-twice: twice one-effect-per-object",
    "job-grant-twice: twice one-effect-per-object",
    "mail-twice: twice one-effect-per-object",
  ]);
});

test.concurrent("late work that names no object is booked to its trial", async () => {
  const { stdout, causes } = await run("unnamed", ["late-balance-once", "late-balance-twice"].map(twoEvents));
  expect(causes, stdout).toEqual(["late-balance-twice: twice one-effect-per-object"]);
});

test.concurrent("receivers that skip stale events, fetch the object, or refuse an early event pass, with advice on equal timestamps", async () => {
  const groups = ["skip-stale", "job-skip-stale", "fetch"].map((name) => subscription(name));
  const all = [...groups, subscription("newest-row", true), orderAndEvent("early-refused")];
  const { code, stdout, report, causes } = await run("order-right", all, { tables: { undecided: "inconclusive" } });
  expect(code, stdout).toBe(0);
  expect(report.weakEvidence).toBe(undefined);
  expect(causes).toContain("skip-stale: undefined undefined");
  expect(causes.filter((cause) => cause.startsWith("fetch"))).toEqual([]);
});

test.concurrent("an old event that wins fails, also in a job, after a delete, and where only a read shows it", async () => {
  const groups = ["overwrite", "job-overwrite", "resurrect"].map((name) => subscription(name));
  const all = [...groups, subscription("last-row", true), orderAndEvent("early-dropped")];
  const { code, stdout, causes } = await run("order-wrong", all);
  expect(code, stdout).toBe(1);
  expect(causes.filter((cause) => cause.includes("lost"))).toEqual(
    ["early-dropped", "job-overwrite", "last-row", "overwrite", "resurrect"].map(
      (name) => `${name}: lost apply-only-newer-events`,
    ),
  );
});

test.concurrent("a file that relates nothing gets the line proposed, and no pass for the order", async () => {
  const target = await writeTargetFolder(join(folder, "unrelated"), {
    start: { command: `exec ${process.execPath} ${SERVER}`, env: { PORT: "${port}", DATABASE_URL: "${postgres}" } },
    ...{ operations: undefined, effects: undefined, deliveries: twoEvents("grant-twice").deliveries },
  });
  const reports = join(target, "reports");
  const only = ["--only", "retry-after-answer,out-of-order"];
  const { stdout } = await idemproof(["run", target, "--quick", ...only, "--report-dir", reports]);
  expect(stdout).toContain("same: [grant-twice-1, grant-twice-2]");
  const { scenarios }: Report = JSON.parse(await readFile(join(reports, "report.json"), "utf8"));
  expect(scenarios.find(({ id }) => id === "out-of-order")).toMatchObject({ verdict: "skip", skipKind: "no-related" });
});
