/**
 * Compares the requests per CPU-second and the peak memory of `idemproof load`, k6, and autocannon at a trivial server.
 * Each request is a POST with a new key. The server counts them, and the CPU time includes each tool's start.
 *
 * `npm run bench:generators` needs k6 and GNU time, and takes about four minutes. `-- --seconds 8` shortens each turn.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { PROJECT, runProcess } from "../testing/command.ts";
import { startTrivialServer } from "./load-servers.ts";

const { seconds } = parseArgs({ options: { seconds: { type: "string", default: "30" } } }).values;
const [CONNECTIONS, RATE] = ["32", "2000"];
/** A tool that sends fewer has not started its traffic. */
const REQUESTS_MIN = 100;
const BODY = '{"amount":1999}';

await using server = await startTrivialServer();
const directory = mkdtempSync(join(tmpdir(), "idemproof-generators-"));
const url = new URL("/orders", server.url).href;
const duration = `${seconds}s`;
const ours = [
  ...[process.execPath, join(PROJECT, "dist/harness/cli/main.js"), "load", "--url", server.url.href],
  ...["--request", "POST /orders", "--body", BODY, "--outcome", "none", "--duration", duration, "--lateness", "5s"],
];
try {
  await measure("autocannon, full speed", [
    ...[join(PROJECT, "node_modules/.bin/autocannon"), "-c", CONNECTIONS, "-d", seconds, "-m", "POST", "-I"],
    ...["-H", "content-type=application/json", "-H", "idempotency-key=k-[<id>]-k", "-b", BODY, url],
  ]);
  await measure("k6, full speed", k6({ executor: "constant-vus", vus: Number(CONNECTIONS) }));
  await measure("Idemproof, full speed", [...ours, "--connections", CONNECTIONS]);
  const open = { executor: "constant-arrival-rate", rate: Number(RATE), preAllocatedVUs: 100, maxVUs: 400 };
  await measure(`k6, ${RATE} a second`, k6(open));
  await measure(`Idemproof, ${RATE} a second`, [...ours, "--rate", RATE]);
} finally {
  rmSync(directory, { recursive: true });
}

function k6(scenario: object): readonly string[] {
  const script = `
    import http from "k6/http";
    export const options = ${JSON.stringify({ scenarios: { orders: { ...scenario, duration } } })};
    export default function () {
      const headers = { "content-type": "application/json", "idempotency-key": __VU + "-" + __ITER };
      http.post(${JSON.stringify(url)}, ${JSON.stringify(BODY)}, { headers });
    }`;
  writeFileSync(join(directory, "k6.js"), script);
  return ["k6", "run", "--no-usage-report", "--address", "", "--quiet", "k6.js"];
}

async function measure(name: string, command: readonly string[]): Promise<void> {
  const { stderr } = await runProcess("time", ["-o", "time.txt", "-f", "%U %S %M", ...command], { directory });
  const requests = Number(await (await fetch(new URL("/writes", server.url))).text());
  if (requests < REQUESTS_MIN) throw new Error(`${name} sent only ${requests} requests: ${stderr}`);
  const figures = readFileSync(join(directory, "time.txt"), "utf8").trim().split(/\s/).slice(-3);
  const [user = 0, system = 0, kib = 0] = figures.map(Number);
  const [perSecond, mib] = [requests / (user + system), kib / 1024].map(Math.round);
  process.stdout.write(`${name}: ${requests} requests, ${perSecond} per CPU-second, a peak of ${mib} MiB\n`);
}
