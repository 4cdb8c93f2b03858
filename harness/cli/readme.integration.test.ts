import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type Server, type ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { playsIn } from "../dev/benchmarks/play-count.ts";
import { readUsage, usageVariables } from "../dev/benchmarks/usage-log.ts";
import { missingLines } from "../dev/docs/shown-lines.ts";
import { PROJECT, runProcess } from "../dev/testing/command.ts";
import type { Report } from "../report/report.ts";
import { readTarget } from "../target-file/target-file.ts";

const pages = await Promise.all(
  ["README.md", "docs/reference/commands.md"].map((name) => readFile(join(PROJECT, name), "utf8")),
);
const commands = [...pages.join("").matchAll(/^```sh\n([\s\S]*?)^```/gm)].flatMap(([, block = ""]) =>
  block.trim().split("\n"),
);
/** The whole zoo takes minutes. `zoo.integration.test.ts` runs a part of it. */
const ZOO = "npx idemproof zoo --quick";
/** Measures for a minute, and would disturb other tests. `bench.long.test.ts` runs a short bench. */
const BENCH = "npx idemproof bench reference --threshold 'first-use.p50.difference < 15ms'";
/** Ends with a failure, so it has a test of its own. */
const DEMO = "npm run demo";
/** Installation comes before the tests, and a test that runs all tests would never end. */
const NOT_FROM_HERE = ["npm ci", "npm test", DEMO, ZOO, BENCH];
/**
 * The most work that the demo may do. It takes 204 plays, 378 requests, and about 440 readings. On busy cores we saw
 * 205 plays and 523 readings, so each limit is higher. 0.11.0 took 869 readings.
 */
const DEMO_MAX = { plays: 225, requests: 415, readings: 650 };

let server: Server;
let directory = "";
const responses = new Map<string, string>();

/** A small API for the command with `--url`. It honours keys well enough to pass. */
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-readme-"));
  server = createServer((request, response) => {
    const key = String(request.headers["idempotency-key"] ?? "");
    let body = "";
    request.on("data", (chunk: Buffer) => {
      body += chunk.toString();
    });
    request.on("end", () => answer(key, body, response));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
});

afterAll(async () => {
  server.close();
  await rm(directory, { recursive: true, force: true });
});

function answer(key: string, body: string, response: ServerResponse): ServerResponse {
  const type = { "content-type": "application/json" };
  if (!/^[\x21-\x7e]{1,255}$/.test(key)) return response.writeHead(400, type).end('{"error":"key"}');
  const before = responses.get(key);
  if (before !== undefined && before !== canonical(body))
    return response.writeHead(422, type).end('{"error":"reused"}');
  responses.set(key, canonical(body));
  const headers = before === undefined ? type : { ...type, "idempotency-replayed": "true" };
  return response.writeHead(201, headers).end(JSON.stringify({ id: key }));
}

function canonical(body: string): string {
  return JSON.stringify(Object.entries(JSON.parse(body) as object).sort());
}

async function countsOfDemo(): Promise<typeof DEMO_MAX> {
  const report: Report = JSON.parse(await readFile(join(directory, "demo", "report.json"), "utf8"));
  return {
    plays: await playsIn(join(directory, "demo", "history.ndjson")),
    requests: report.attempts,
    readings: readUsage(join(directory, "usage.ndjson")).reduce((sum, { readings }) => sum + readings, 0),
  };
}

describe("the commands of the README and the manual", () => {
  test.each(commands.filter((command) => !NOT_FROM_HERE.includes(command)))(
    "%s",
    { tags: "toxiproxy" },
    async (command) => {
      const address = server.address();
      const port = typeof address === "object" && address !== null ? address.port : 0;
      // A full run would take too long here. Its reports go to a folder of this test.
      const line = command === "npm start" ? "npm start -- --quick --only retry-after-answer,client-network" : command;
      const here = /^(npm start|npx idemproof run)/.test(line) ? ` --report-dir ${join(directory, "reports")}` : "";
      const adapted = `${line}${here}`
        .replace("npx idemproof", "npm run -s idemproof --")
        .replace("127.0.0.1:3000", `127.0.0.1:${port}`)
        .replace("reports/latest/history.ndjson", join(directory, "reports", "history.ndjson"));
      const { code, stdout, stderr } = await runProcess("/bin/sh", ["-c", adapted], {});
      expect(code, `${stdout}\n${stderr}`).toBe(0);
      expect(stdout).not.toBe("");
    },
  );

  test("the demo prints the failure that the README shows, fetches no Toxiproxy, and does no more work", async () => {
    const [, shown = ""] = /^```text\n([\s\S]*?)^```/m.exec(pages[0] ?? "") ?? [];
    const line = `${DEMO} -s -- --report-dir ${join(directory, "demo")}`;
    const env = { IDEMPROOF_VERBOSE: "0", ...usageVariables(join(directory, "usage.ndjson")) };
    const { code, stdout, stderr } = await runProcess("/bin/sh", ["-c", line], { env });
    expect([code, missingLines(shown, stdout)], `${stdout}\n${stderr}`).toEqual([1, []]);
    expect(stdout).not.toContain("Toxiproxy");
    expect(await readdir(join(directory, "demo", "logs"))).not.toContainEqual(expect.stringContaining("toxiproxy"));
    const counts = await countsOfDemo();
    const wrong = (["plays", "requests", "readings"] as const).filter(
      (name) => !counts[name] || counts[name] > DEMO_MAX[name],
    );
    expect(wrong, `found ${JSON.stringify(counts)}, expected from 1 to ${JSON.stringify(DEMO_MAX)}`).toEqual([]);
  });

  test("begin with those of the first screen", () => {
    expect(commands.slice(0, 4)).toEqual(["npm ci", DEMO, "npm start", "npm test"]);
    expect(commands).toContain(ZOO);
    expect(commands).toContain(BENCH);
  });
});

test.each(["docs/guides/operations.md"])("the target file in %s has no mistakes", async (name) => {
  const [, text = ""] = /^```yaml\n([\s\S]*?)^```/m.exec(await readFile(join(PROJECT, name), "utf8")) ?? [];
  const path = join(directory, "target.yaml");
  await writeFile(path, text);
  expect((await readTarget(path)).file.name).toBe("orders-api");
});
