import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";

const SERVER = join(import.meta.dirname, "../../../dev/testing/touchy-server.js");

async function runWith(weakness: string, start: object = {}) {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-second-try-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeTargetFolder(directory, {
    name: "touchy",
    start: {
      command: `exec ${process.execPath} ${SERVER} ${weakness}`,
      env: { PORT: "${port}", DATABASE_URL: "${postgres}" },
      replicas: 1,
      ...start,
    },
    operations: { order: { request: { method: "POST", path: "/orders/${operation}" } } },
    contract: { extends: "neutral" },
    effects: { sql: "select operation from orders", on: "postgres" },
  });
  return idemproof(["run", ".", "--quick", "--only", "retry-after-answer", "--report-dir", "report"], { directory });
}

test("a service that fails only while its tables are watched is not blamed", async () => {
  const { code, stderr } = await runWith("identity");
  expect(stderr).toMatch(/fails with the watching of its tables.*`tables: { watch: false }`.*500 with Error: drift/s);
  expect(code).toBe(2);
});

test("a service that does not start behind the store proxy gets the line that makes it pass", async () => {
  const { code, stderr } = await runWith("port");
  expect(stderr).toMatch(/fails with the store proxy.*`start: { storeProxy: false }`.*wrong port/s);
  expect([code, (await runWith("port", { storeProxy: false })).code]).toEqual([2, 0]);
});

test("a service that also fails without the watching is judged", async () => {
  const { code, stderr } = await runWith("retry");
  expect(stderr).not.toContain("works without it");
  expect(code).toBe(1);
});
