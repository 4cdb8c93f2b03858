/** Tests each cell of the table in docs/reference/operations.md. A row or a column without a case here fails. */
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { writeTargetFolder } from "../dev/testing/target-folder.ts";
import { ticketTarget } from "../dev/testing/ticket-target.ts";

const directory = await mkdtemp(join(tmpdir(), "idemproof-coverage-"));
afterAll(() => rm(directory, { recursive: true, force: true }));

const server = (name: string) => `exec ${process.execPath} ${join(import.meta.dirname, "..", "dev", "testing", name)}`;
const ENV = { PORT: "${port}", DATABASE_URL: "${postgres}" };

function group(receiver: string) {
  const event = (type: string) => ({
    webhook: `POST /${receiver}/hook`,
    id: "/id",
    body: { id: "${message}", type, data: { object: { id: "${operation}" } } },
  });
  return {
    start: { command: server("related-server.js"), env: ENV, replicas: 2 },
    operations: undefined,
    deliveries: { completed: event("checkout.completed"), paid: event("invoice.paid") },
    related: { payment: { same: ["completed", "paid"] } },
  };
}

interface Defect {
  readonly name: string;
  readonly harm: string;
  readonly file: object;
  /** The part of the file that has the defect. */
  readonly part: string;
  /** Extra flags for each command. They skip the work that cannot reveal the defect. */
  readonly flags: Readonly<Record<string, string>>;
}

/** Sends no duplicates or retries, because a second delivery of an event would repair the lost write. */
const REFUSALS = "--mix duplicates=0,retries=0 --fault write-refused";

const DEFECTS: Readonly<Record<string, Defect>> = {
  "Two `related` events race, and both take effect": {
    name: "race",
    harm: "twice",
    file: group("grant-race"),
    part: "#related",
    flags: { load: "--operation payment --mix duplicates=50,retries=0" },
  },
  "The handler of a `related` event ignores a failed write": {
    name: "group",
    harm: "lost",
    file: group("swallow"),
    part: "#related",
    flags: { load: `--operation payment ${REFUSALS}` },
  },
  "The handler of Stripe's event ignores a failed write": {
    name: "stripe",
    harm: "lost",
    file: {
      start: {
        command: server("top-up-server.js"),
        env: { ...ENV, STRIPE_API_BASE: "${dependency.stripe}", SWALLOWS: "yes" },
        replicas: 2,
      },
      dependencies: { stripe: { preset: "stripe", webhook: { route: "POST /hooks", secret: "whsec_example" } } },
      contract: "neutral",
    },
    part: "#related",
    flags: { load: REFUSALS },
  },
  "Two clicks without a key both take effect": {
    name: "click",
    harm: "twice",
    file: ticketTarget("once", "races"),
    part: "",
    flags: { load: "--mix duplicates=50,retries=0" },
  },
  "Two scheduled runs at once both handle an item": {
    name: "scheduled",
    harm: "twice",
    file: ticketTarget("scheduled", "races"),
    part: "",
    flags: {},
  },
  "Two requests both get the last ticket": {
    name: "ticket",
    harm: "twice",
    file: ticketTarget("race", "races"),
    part: "",
    flags: {},
  },
  "A job repeats its effect after a failed write": {
    name: "job",
    harm: "twice",
    file: {
      start: {
        migrate: `${server("worker-server.js")} migrate`,
        command: `${server("worker-server.js")} api`,
        beside: { payer: `${server("worker-server.js")} worker` },
        env: { ...ENV, DEFECT: "pays-first" },
        replicas: 2,
      },
      contract: "neutral",
      work: { comesBackMs: 1_500 },
    },
    part: "",
    flags: {
      run: "--only work-statement-fails",
      explore: "--budget 5m",
      fuzz: "--budget 90s",
      load: "--fault job-write-refused --duration 8",
    },
  },
};

const FLAGS: Readonly<Record<string, string>> = {
  run: "--quick --seed 7",
  explore: "",
  fuzz: "--seed 7 --budget 1s",
  load: "--seed 7 --rate 5 --duration 5 --timeout 30s --lateness 60s",
};

const page = await readFile(join("docs", "reference", "operations.md"), "utf8");
const section = page.split(/^#+ /m).find((text) => text.startsWith("What each command finds")) ?? "";
const [head = [], , ...rows] = (section.match(/^\|.*/gm) ?? []).map((line) => line.split(/ *\| */).slice(1, -1));
const commands = head.slice(1).map((cell) => /\w+/.exec(cell)?.[0] ?? "");

test("the table and the cases have the same defects and commands", () => {
  expect(rows.map(([defect]) => defect)).toEqual(Object.keys(DEFECTS));
  expect(commands).toEqual(Object.keys(FLAGS));
});

for (const [defect = "", ...cells] of rows) {
  for (const [index, command] of commands.entries()) {
    const { name, harm, file, part, flags } = DEFECTS[defect] ?? expect.fail(`no case for: ${defect}`);
    test(`the cell ${name} and ${command} is true`, { timeout: 400_000 }, async () => {
      const folder = await writeTargetFolder(join(directory, `${name}-${command}`), { ...file, effects: undefined });
      const target = `${folder}/target.yaml${command === "load" ? "" : part}`;
      const args = `${FLAGS[command]} ${flags[command] ?? ""}`.split(" ").filter(Boolean);
      const ran = await idemproof([command, target, ...args, "--report-dir", join(folder, "reports")]);
      const output = ran.stderr + ran.stdout;
      if (cells[index] !== "finds it") return expect(output).toContain(JSON.parse(cells[index] ?? ""));
      expect(ran.code, output).toBe(1);
      expect(output).toMatch(
        harm === "lost"
          ? /✗ lost effects|a success without an effect/
          : /took effect more than once|✗ (each-item-once|race-ends-as-sequence|.* twice|.*: Too many competing)/,
      );
    });
  }
}
