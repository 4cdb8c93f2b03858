// @module-tag docker
/** Whole runs on a real Docker engine. `.ci/docker.sh` builds the images, and sets the example's image variables. */
import { execFileSync } from "node:child_process";
import { cp, readdir, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { idemproof, killedRun, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { LABEL } from "../containers/container.ts";
import { Environment } from "../environment.ts";
import { STORES } from "../stores/list.ts";
import { PostgresSession } from "../stores/postgres/session.ts";
import { ask } from "../stores/redis/faults.ts";

const NODE = process.env["NODE_IMAGE"] ?? "node:22-alpine";
const POSTGRES = process.env["POSTGRES_IMAGE"] ?? "postgres:17-alpine";
const REDIS = process.env["REDIS_IMAGE"] ?? "redis:7-alpine";
const LONG = { timeout: 600_000 };

const docker = (...args: string[]): string => execFileSync("docker", args, { encoding: "utf8", stdio: "pipe" }).trim();
const ours = (): string =>
  [["ps", "--all"], ["network", "ls"], ["volume", "ls"], ["images"]]
    .map((list) => docker(...list, "--quiet", `--filter=label=${LABEL}`))
    .join("");

afterEach(() => expect(ours()).toBe(""));

async function example(): Promise<string> {
  const folder = await temporaryFiles();
  await cp(join(PROJECT, "targets", "examples", "compose"), folder, { recursive: true });
  return folder;
}

const runIn = (folder: string, ...more: string[]) => [
  "run",
  folder,
  "--quick",
  "--report-dir",
  join(folder, "r"),
  ...more,
];

test("the example passes beside its running copy, which keeps its rows, containers, and images", LONG, async () => {
  const folder = await example();
  await writeFile(join(folder, ".env"), "API_PORT=127.0.0.1:23000\nDB_PORT=127.0.0.1:25432\n");
  const compose = (...args: string[]) => docker("compose", "--project-directory", folder, ...args);
  onTestFinished(() => {
    compose("down", "--volumes", "--timeout=0");
    // Avoid `down --rmi`. It removes images with shared layers concurrently, which can fail.
    docker("rmi", ...["api", "migrate", "worker"].map((service) => `${basename(folder).toLowerCase()}-${service}`));
  });
  compose("up", "--detach");
  const sql = (text: string) => compose("exec", "-T", "db", "psql", "-h/tmp", "-Ushop", "-Atc", text);
  sql("insert into orders (caller, reference, amount) values ('developer', 'mine', 1)");
  const state = () => [
    sql("select * from orders"),
    docker("inspect", "--format={{.Image}} {{.State.StartedAt}}", "orders-api", "orders-db"),
    docker("images", "--format={{.Repository}}:{{.Tag}} {{.ID}}").split("\n").sort(),
    docker("volume", "ls", "--quiet"),
  ];
  const before = state();

  const { code, stdout, stderr } = await idemproof(runIn(folder));
  expect(code, `${stderr}${stdout}`).toBe(0);
  expect(stdout).toMatch(/watched the tables \w/);
  expect(`${stderr}${stdout}`).not.toContain("local-password");
  expect(state()).toEqual(before);
  const history = await readFile(join(folder, "r", "history.ndjson"), "utf8");
  for (const fault of ["kill-replica", "pause-replica", "write-refused", "store-restarts"])
    expect(history).toContain(`"fault":"${fault}"`);
});

test("the example with one wrong line fails an interleaving", LONG, async () => {
  const folder = await example();
  const edit = async (name: string, from: string, to: string) =>
    writeFile(join(folder, name), (await readFile(join(folder, name), "utf8")).replace(from, to));
  await edit("target.yaml", "name: orders-compose", "name: broken-compose");
  await edit("server.mjs", "claim.rowCount === 1", "claim.rowCount <= 1");
  const { code, stdout, stderr } = await idemproof(runIn(folder, "--only", "orders-of-equal-requests"));
  expect(code, `${stderr}${stdout}`).toBe(1);
  expect(stdout).toMatch(/✗ at-most-one-effect/);
});

const SERVER = `const fs = require("fs");
fs.writeFileSync("/app/written", "x");
fs.writeFileSync("/shared/written", "x");
const reaches = (host, port) => new Promise((done) =>
  require("net").connect(port, host).on("connect", () => done(true)).on("error", () => done(false)));
require("http").createServer(async (_, response) => response.end(JSON.stringify({
  files: fs.readdirSync("/app").sort(), shared: fs.readdirSync("/shared"), text: process.env.TEXT,
  secret: fs.readFileSync("/run/secrets/token", "utf8"), added: process.env.ADDED,
  byAlias: await reaches("sql", 5432), byHost: await reaches("host.docker.internal", 25433),
}))).listen(80, "127.0.0.1");`;

function stackWith(services: object, more: object = {}, files: Record<string, string> = {}): Promise<string> {
  const target = {
    name: "broken-stack",
    start: { compose: { service: "api", port: 80 }, ready: "GET /", readyMs: 10_000 },
    operations: { order: { request: { method: "POST", path: "/", body: {} } } },
  };
  const compose = JSON.stringify({ services, ...more });
  return temporaryFiles({ "compose.yaml": compose, "target.yaml": JSON.stringify(target), ...files });
}

test.for([
  ["this machine's Node.js", ""],
  ["an image, as on Docker Desktop", NODE],
])("a stack is isolated and writes only to copies, with relays that run %s", LONG, async ([, relay = ""]) => {
  docker("volume", "create", "developer-volume");
  onTestFinished(() => void docker("volume", "rm", "developer-volume"));
  docker("run", "--rm", "--network=none", "--volume=developer-volume:/v", NODE, "touch", "/v/mine");
  process.env["IDEMPROOF_RELAY_IMAGE"] = relay;
  onTestFinished(() => void Reflect.deleteProperty(process.env, "IDEMPROOF_RELAY_IMAGE"));
  const api = {
    image: NODE,
    command: "node /app/server.js",
    env_file: "app.env",
    extra_hosts: ["host.docker.internal:host-gateway"],
    secrets: ["token"],
    volumes: [".:/app", "shared:/shared"],
    deploy: { replicas: 5 },
  };
  const db = {
    image: POSTGRES,
    environment: { POSTGRES_PASSWORD: "${PASSWORD}" },
    ports: ["25433:5432"],
    networks: { theirs: { aliases: ["sql"] } },
    volumes: ["./data:/var/lib/postgresql/data", "./init:/docker-entrypoint-initdb.d"],
  };
  const folder = await stackWith(
    { api, db, cache: { image: REDIS, command: "redis-server --requirepass 'p w'" } },
    {
      volumes: { shared: { external: true, name: "developer-volume" } },
      networks: { theirs: { external: true } },
      secrets: { token: { environment: "PASSWORD" } },
    },
    {
      ".env": "PASSWORD='p@ss$word'",
      "app.env": "TEXT='a $b'",
      "server.js": SERVER,
      "data/PG_VERSION": "9",
      "init/schema.sql": "create table from_script (id int)",
    },
  );
  // Unlike the official images, the CI images do not start as root, so they cannot change the folder's owner.
  if (process.getuid?.() === 0) execFileSync("chown", ["999:999", join(folder, "data")]);
  const files = await readdir(folder, { recursive: true });
  const signal = new AbortController().signal;
  const options = { stores: STORES, stage: "calm", usesLinks: false, secrets: [], signal, onStep() {} } as const;
  const logs = await temporaryFiles();
  await using environment = await Environment.open(await readTarget(folder), { ...options, logs });
  const { urls, databases, controls } = environment.target;
  const seen = async (): Promise<unknown> =>
    (await fetch(urls[1] ?? "", { signal: AbortSignal.timeout(2_000) })).json();

  expect(urls).toHaveLength(2);
  expect(await seen()).toEqual({
    files: [".env", "app.env", "compose.yaml", "init", "server.js", "target.yaml", "written"],
    shared: ["written"],
    text: "a $b",
    secret: "p@ss$word",
    byAlias: true,
    byHost: true,
  });
  expect(docker("ps", "--format={{.Ports}}", `--filter=label=${LABEL}`)).not.toContain("->");
  const network = docker("network", "ls", "--quiet", `--filter=label=${LABEL}`);
  expect(docker("network", "inspect", "--format={{.Internal}}", network)).toBe("true");
  const session = await PostgresSession.open(databases["postgres"] ?? "");
  // The result is larger than any buffer between the database and the client.
  const { rows } = await session.query<{ text: string }>(
    "select repeat('x', 9000000) as text, count(*) from from_script",
  );
  await session[Symbol.asyncDispose]();
  expect(rows[0]?.text).toHaveLength(9_000_000);

  await (await controls.database?.crash?.())?.();
  expect(await readFile(join(logs, "service-db.log"), "utf8")).toContain("terminated by signal 9");
  const redis = databases["redis"] ?? "";
  await ask(redis, ["SET early 1 EX 600", "SELECT 2", "HSET other a b"]);
  const failOver = await controls.store?.fallBehind?.();
  await ask(redis, ["SET late 1", "DEL early"]);
  await failOver?.();
  expect(await ask(redis, ["KEYS *", "TTL early", "SELECT 2", "KEYS *"])).toMatch(
    /\*1\s+\$5\s+early\s+:\d{3}\s.*other/s,
  );

  await controls.pause?.(1);
  await expect(seen()).rejects.toThrow(/timeout/);
  await controls.resume?.(1);
  await controls.kill?.(1);
  await expect(seen()).rejects.toThrow();
  await controls.restart?.(1, { ADDED: "${replica}" });
  expect(await seen()).toMatchObject({ added: "1" });
  expect(await readdir(folder, { recursive: true })).toEqual(files);
  expect(docker("run", "--rm", "--network=none", "--volume=developer-volume:/v", NODE, "ls", "/v")).toBe("mine");
});

const API = { image: NODE, command: ["node", "-e", "require('http').createServer((_, r) => r.end()).listen(80)"] };

test.for([
  ["creating the containers", 300],
  ["[1/", 0],
] as const)("SIGKILL after `%s` leaves nothing behind", LONG, async ([words, ms]) => {
  const folder = await stackWith({ api: { ...API, volumes: ["/anonymous"] } });
  const volumes = docker("volume", "ls", "--quiet");
  await killedRun(runIn(folder, "--only", "duplicates-at-once"), { words, ms });
  await expect.poll(ours, { timeout: 120_000, interval: 1_000 }).toBe("");
  expect(docker("volume", "ls", "--quiet")).toBe(volumes);
});

test.for([
  ["a build that fails", { api: { build: "." } }, /the build of api failed.*no-compiler/s],
  [
    "a service that never becomes healthy",
    {
      api: { ...API, depends_on: { search: { condition: "service_healthy" } } },
      search: { ...API, healthcheck: { test: "echo no-index; exit 1", interval: "1s" } },
    },
    /the service search was not healthy within 10000 ms.*no-index/,
  ],
  [
    "a migration that fails",
    { api: API, migrate: { image: NODE, command: "sh -c 'echo no-table; exit 3'" } },
    /the service migrate ended with exit code 3.*no-table/s,
  ],
] as const)("%s ends the run with exit code 2 and its output", LONG, async ([, services, message]) => {
  const folder = await stackWith(
    services,
    {},
    { Dockerfile: `FROM ${NODE}\nRUN touch /layer\nRUN echo no-compiler; exit 1\n` },
  );
  const all = () => [docker("ps", "--all", "--quiet"), docker("images", "--quiet")];
  const before = all();
  const { code, stderr } = await idemproof(runIn(folder, "--only", "duplicates-at-once"));
  expect(stderr).toMatch(message);
  expect(code).toBe(2);
  expect(all()).toEqual(before);
});

test("init proposes the service, its port, and its stores", async () => {
  const directory = await example();
  const { code, stdout } = await idemproof(["init", "--compose", "compose.yaml", "--output", "new.yaml"], {
    directory,
  });
  expect(code).toBe(0);
  expect(stdout).toMatch(/stores: cache \(Redis.* db \(PostgreSQL/);
  expect(await readFile(join(directory, "new.yaml"), "utf8")).toContain(
    "service: api, port: 3000 }\n  ready: GET /health",
  );
});

test("a journey restores a volume for a service without root, and names a file in its container", LONG, async () => {
  const folder = await temporaryFiles({
    "server.cjs": `const fs = require("node:fs");
fs.chmodSync("/data", 0o777);
process.setuid(65534);
require("node:http").createServer(({ method, url }, response) => {
  if (method === "POST") fs.appendFileSync("/data/invoice-1.txt", url + "\\n");
  if (method === "POST") fs.writeFileSync("/tmp/last.txt", url);
  response.end("{}");
}).listen(3000);`,
    "compose.yaml": `services:
  api: { image: "${NODE}", command: node /server.cjs, ports: ["3000"], volumes: ["./server.cjs:/server.cjs:ro", "data:/data"] }
volumes: { data: {} }`,
    "pay.journey.yaml": `steps:
  - request: { method: POST, path: /orders, headers: { Idempotency-Key: "\${key}" } }
  - request: { method: POST, path: /payments, headers: { Idempotency-Key: "\${key}" } }`,
    "target.yaml": `name: invoices
start: { compose: { file: compose.yaml, service: api }, ready: GET /, replicas: 1 }
journeys: { pay: { file: pay.journey.yaml } }`,
  });
  const { stdout, stderr } = await idemproof(runIn(folder));
  // Only root can access the volume.
  if (process.getuid?.() !== 0)
    return void expect(stderr).toContain("is not restored, because it is inside a container");
  // Both routes append to one file, so they share a finding.
  expect(stdout, stderr).toMatch(/✗ POST \/orders.*file:invoice-\*\.txt.*\n(.+\n)+ +also in +POST \/payments/);
  expect(await readFile(join(folder, "r", "history.ndjson"), "utf8")).toContain("file:/tmp/last.txt is not restored");
});
