/** A receiver that acknowledges a message although its write has failed. A redelivery would repair that. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { idemproof, PROJECT } from "../harness/dev/testing/command.ts";
import type { Report } from "../harness/report/report.ts";

const RECEIVER = pathToFileURL(join(PROJECT, "targets", "stores", "inbox-webhook", "receiver.mjs"));

const SERVER = `
import { inTransaction, serve } from "${RECEIVER}";

await serve((pool, { id, reference, amount }) =>
  inTransaction(pool, async (client) => {
    const { rowCount } = await client.query("insert into inbox (id) values ($1) on conflict do nothing", [id]);
    if (rowCount > 0) await client.query("insert into payments (reference, amount) values ($1, $2)", [reference, amount]);
  }).catch(console.error),
);`;

const TARGET = {
  name: "swallows-errors",
  start: {
    command: `exec '${process.execPath}' server.mjs`,
    env: { PORT: "${port}", DATABASE_URL: "${postgres}" },
    ready: "GET /health",
    replicas: 1,
  },
  deliveries: {
    paid: {
      webhook: "POST /hooks/payments",
      id: "/id",
      body: { id: "${message}", reference: "${operation}", amount: 1999 },
      sign: { scheme: "standard-webhooks", secret: "secret-of-the-sender" },
    },
  },
};

test("a webhook that is acknowledged after a refused write is lost, at each write, at the commit, and in a deadlock", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-swallow-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  await writeFile(join(directory, "server.mjs"), SERVER);
  await writeFile(join(directory, "target.yaml"), JSON.stringify(TARGET));
  const command = ["run", "target.yaml", "--quick", "--only", "each-write-refused", "--no-minimise", "--json"];
  const { stdout, stderr } = await idemproof(command, { directory });
  expect(stdout, stderr).not.toBe("");
  const { verdict, causes, invariants }: Report = JSON.parse(stdout);
  expect([verdict, causes?.[0]?.harm]).toEqual(["fail", "lost"]);
  expect(invariants.find(({ id }) => id === "acknowledged-message-has-its-effect")?.violations).toHaveLength(5);
});
