/** Runs on a machine without Toxiproxy, whose download never ends by itself. */
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { idemproof, type Ran } from "../dev/testing/command.ts";
import type { Report } from "../report/report.ts";
import { ownEnvironment, Reaper } from "../service/process/reaper.ts";
import { cachedServer } from "../service/toxiproxy/server.ts";
import { startToxiproxy } from "../service/toxiproxy/toxiproxy.ts";

let folder = "";
let releases: Server;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-first-run-"));
  await mkdir(join(folder, "bin"));
  // Failing scripts hide the programs that are installed on this machine.
  for (const name of ["toxiproxy-server", "go", "docker"]) await program(name, "exit 1");
  releases = createServer().listen(0, "127.0.0.1");
  await once(releases, "listening");
});

afterEach(async () => {
  releases.close().closeAllConnections();
  await rm(folder, { recursive: true, force: true });
});

function program(name: string, line: string): Promise<void> {
  return writeFile(join(folder, "bin", name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
}

function firstRun(...args: readonly string[]): Promise<Ran> {
  const env = {
    PATH: `${join(folder, "bin")}:${process.env["PATH"]}`,
    XDG_CACHE_HOME: folder,
    IDEMPROOF_TOXIPROXY_URL: "",
    IDEMPROOF_TOXIPROXY_RELEASES: `http://127.0.0.1:${(releases.address() as AddressInfo).port}`,
  };
  const only = ["--only", "missing-key,declined-charge,processor-link"];
  return idemproof(
    ["run", "reference", "--quick", "--seed", "1", ...only, "--report-dir", join(folder, "out"), ...args],
    { env },
  );
}

/** Fails the download after the scenarios that need no Toxiproxy have finished, and returns the verdicts. */
async function verdictsAfterWaiting(): Promise<Record<string, string>> {
  const running = firstRun();
  const history = (): Promise<string> => readFile(join(folder, "out", "history.ndjson"), "utf8");
  await vi.waitFor(async () => expect((await history()).match(/"state":"finished"/g)).toHaveLength(2), 100_000);
  releases.close().closeAllConnections();
  await running;
  const { scenarios } = JSON.parse(await readFile(join(folder, "out", "report.json"), "utf8")) as Report;
  return Object.fromEntries(scenarios.map(({ id, verdict }) => [id, verdict]));
}

test("scenarios without links run before Toxiproxy is available, and the others afterwards", {
  tags: "toxiproxy",
}, async () => {
  // The fake `go` build copies the real Toxiproxy server. Start that server once, which fetches it if it is missing.
  await using reaper = new Reaper();
  const { signal } = new AbortController();
  await startToxiproxy(reaper, folder, { secrets: [], signal, choice: "embedded", onStep: () => undefined });
  const server = `$(PATH=\${PATH#*:} command -v toxiproxy-server || echo '${cachedServer(ownEnvironment())}')`;
  await program("go", `cp "${server}" "$GOBIN/server"`);
  expect(await verdictsAfterWaiting()).toEqual({
    "missing-key": "pass",
    "declined-charge": "pass",
    "processor-link": "pass",
  });
});

test("if Toxiproxy is not available, only the scenarios with links are inconclusive", async () => {
  expect(await verdictsAfterWaiting()).toEqual({
    "missing-key": "pass",
    "declined-charge": "pass",
    "processor-link": "inconclusive",
  });
});

test("a run does not wait for Toxiproxy beyond its budget", async () => {
  const { stdout, stderr } = await firstRun("--budget", "1s");
  expect(stdout).toMatch(/the time of --budget was over: .*processor-link/);
  expect(stderr).not.toContain("building Toxiproxy");
});
