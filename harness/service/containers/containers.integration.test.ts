import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { idemproof, killedRun } from "../../dev/testing/command.ts";
import { leftAfter, TEST_RUN } from "../../dev/testing/processes.ts";
import { Reaper } from "../process/reaper.ts";
import { startPostgres } from "../stores/postgres/postgres.ts";
import { PostgresSession } from "../stores/postgres/session.ts";
import { startToxiproxy } from "../toxiproxy/toxiproxy.ts";
import { LABEL, startContainer } from "./container.ts";

const NODE_IMAGE = process.env["IDEMPROOF_NODE_IMAGE"] ?? "";
/** A process that nothing keeps alive ends within this time. */
const LONGER_THAN_A_START_MS = 1_000;
/** Everything that a run started must be gone this long after Idemproof exits. */
const GONE_WITHIN_MS = 30_000;

let logs = "";
beforeAll(async () => {
  logs = await mkdtemp(join(tmpdir(), "idemproof-containers-"));
});
afterAll(() => rm(logs, { recursive: true, force: true }));

const OPTIONS = { secrets: [], signal: new AbortController().signal };

async function containers(): Promise<readonly string[]> {
  const args = ["ps", "--all", "--quiet", "--filter", `label=${LABEL}`];
  return (await promisify(execFile)("docker", args)).stdout.split("\n").filter((id) => id !== "");
}

/** Waits for all containers to disappear, and returns those that remain after the time limit. */
async function leftOfContainers(): Promise<readonly string[]> {
  const end = performance.now() + GONE_WITHIN_MS;
  for (;;) {
    const left = await containers();
    if (left.length === 0 || performance.now() > end) return left;
    await sleep(50);
  }
}

describe("with a Docker engine", { tags: "docker" }, () => {
  test("PostgreSQL runs in a container of the run's own, with its log, and ends with the run", async () => {
    const reaper = new Reaper();
    const { url, mayBeKilled } = await startPostgres(reaper, logs, { ...OPTIONS, database: { kind: "container" } });
    expect(mayBeKilled).toBe(false);
    const session = await PostgresSession.open(url);
    expect((await session.query("select current_database() as name, version()")).rows[0]).toMatchObject({
      name: "idemproof",
      version: expect.stringContaining("PostgreSQL 18"),
    });
    expect((await session.query("show max_connections")).rows).toEqual([{ max_connections: "200" }]);
    await session.end();
    expect(await containers()).toHaveLength(1);
    await reaper[Symbol.asyncDispose]();
    expect(await containers()).toEqual([]);
    const log = await readFile(join(logs, "postgres.log"), "utf8");
    expect(log).toContain("PostgreSQL");
    expect(log).not.toContain(new URL(url).password);
  });

  test("the process of a container ends when the container does, and not before", async () => {
    await using reaper = new Reaper();
    const log = join(logs, "process.log");
    const script = "require('node:net').createServer().listen(80, () => console.log('listening'))";
    const server = {
      image: NODE_IMAGE,
      imageVariable: "IDEMPROOF_NODE_IMAGE",
      environment: {},
      command: ["node", "-e", script],
      port: 80,
      readyCommand: "true",
    };
    const { process } = await startContainer(reaper, logs, server, { ...OPTIONS, option: "", log });
    await sleep(LONGER_THAN_A_START_MS);
    expect(process.exit).toBeNull();
    await promisify(execFile)("docker", ["kill", ...(await containers())]);
    await process.exited;
    expect(await readFile(log, "utf8")).toContain("listening");
  });

  test("a link through Toxiproxy in a container leads from loopback to loopback, and the container ends with the run", async () => {
    const reaper = new Reaper();
    const options = { ...OPTIONS, choice: "container", onStep: () => undefined };
    const { openLink } = await startToxiproxy(reaper, logs, options);
    const target = createServer((_, response) => response.end("reached"));
    await new Promise<void>((resolve) => target.listen(0, "127.0.0.1", resolve));
    const address = target.address();
    const upstream = `127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
    const { host, port } = await openLink({ name: "tested", upstream });
    expect(await (await fetch(`http://${host}:${port}`)).text()).toBe("reached");
    target.closeAllConnections();
    target.close();
    const args = ["ps", "--all", "--quiet", "--filter", "name=idemproof-toxiproxy"];
    expect((await promisify(execFile)("docker", args)).stdout).not.toBe("");
    await reaper[Symbol.asyncDispose]();
    expect((await promisify(execFile)("docker", args)).stdout).toBe("");
  });

  test.each([0, 300, 1500, 4000])("a harness that is killed leaves no container: + %i ms", async (ms) => {
    const mark = randomUUID();
    const directory = await mkdtemp(join(logs, "tmp-"));
    const reports = join(logs, mark);
    const args = ["run", "reference", "--database", "container", "--rounds", "200", "--only", "duplicates-at-once"];
    await killedRun([...args, "--report-dir", reports], {
      words: "starting PostgreSQL",
      ms,
      env: { TMPDIR: directory, [TEST_RUN]: mark },
    });
    const died = performance.now();
    expect(await leftOfContainers()).toEqual([]);
    const withinMs = GONE_WITHIN_MS - (performance.now() - died);
    expect(await leftAfter(withinMs, { mark, directory })).toEqual([]);
  });

  test("exit code 2 and plain words when the image does not exist", async () => {
    const args = ["run", "reference", "--database", "container", "--report-dir", join(logs, randomUUID())];
    const { code, stderr } = await idemproof(args, { env: { IDEMPROOF_POSTGRES_IMAGE: "127.0.0.1:1/no-such:image" } });
    expect(stderr).toContain("--database container: found no image 127.0.0.1:1/no-such:image and could not pull it (");
    expect(stderr).toContain("pull it, or name a local image in IDEMPROOF_POSTGRES_IMAGE, or leave --database out");
    expect(stderr).not.toMatch(/left behind|^\s+at /m);
    expect(code).toBe(2);
  });

  test("exit code 2 and plain words when no engine responds", async () => {
    const args = ["run", "reference", "--database", "container", "--report-dir", join(logs, randomUUID())];
    const { code, stderr } = await idemproof(args, { env: { DOCKER_HOST: "unix:///no/such/docker.sock" } });
    expect(stderr).toContain(
      "found no Docker engine that responds at unix:///no/such/docker.sock, expected a running one",
    );
    expect(stderr).not.toMatch(/left behind|^\s+at /m);
    expect(code).toBe(2);
  });
});

test("exit code 2 and plain words when testcontainers is not installed", async () => {
  const args = ["run", "reference", "--database", "container", "--report-dir", join(logs, randomUUID())];
  const { code, stderr } = await idemproof(args, { directory: tmpdir(), env: { NODE_PATH: "" } });
  expect(stderr).toContain(
    "--database container: found no package testcontainers, expected it beside idemproof: run npm install --no-save testcontainers@11.14, or leave --database out",
  );
  expect(stderr).not.toMatch(/left behind|^\s+at /m);
  expect(code).toBe(2);
});
