// @module-tag toxiproxy
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { chmod, copyFile, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { accepts, freePort } from "../network/port.ts";
import { ownEnvironment, Reaper } from "../process/reaper.ts";
import type { Toxiproxy } from "./client.ts";
import { RELEASES, type Releases } from "./download.ts";
import { cachedServer } from "./server.ts";
import { startToxiproxy } from "./toxiproxy.ts";

/** The timeout is long, because a machine without Toxiproxy must build it first. */
const BUILD_MS = 300_000;

let folder = "";
let reaper: Reaper;
/** The path of the real server on this machine. */
let real = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-toxiproxy-"));
  reaper = new Reaper();
  const { origin } = await startToxiproxy(reaper, join(folder, "logs"), { ...OPTIONS, choice: "embedded" });
  const found = await promisify(execFile)("sh", ["-c", "command -v toxiproxy-server || true"]);
  real = origin === "on PATH" ? found.stdout.trim() : cachedServer(ownEnvironment());
}, BUILD_MS);
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

const OPTIONS = { secrets: [], signal: new AbortController().signal, onStep: () => undefined };
const NO_RELEASES: Releases = { ...RELEASES, url: "http://127.0.0.1:1/releases" };
const DOWNLOADING = "downloading Toxiproxy 2.12.0 (10 MB), once";
const BUILDING = "building Toxiproxy with Go, once: this takes about half a minute";

/** Simulates a machine with an empty PATH and an empty cache. */
class Machine {
  readonly path: string;
  readonly cached: string;
  readonly logs: string;
  readonly env: Readonly<Record<string, string>>;
  releases = NO_RELEASES;
  readonly steps: string[] = [];

  private constructor(place: string) {
    this.path = join(place, "bin");
    this.logs = join(place, "logs");
    this.env = { PATH: this.path, HOME: place, XDG_CACHE_HOME: join(place, "cache") };
    this.cached = cachedServer(this.env);
  }

  static async create(): Promise<Machine> {
    const machine = new Machine(await mkdtemp(join(folder, "machine-")));
    await mkdir(machine.path);
    await mkdir(dirname(machine.cached), { recursive: true });
    return machine;
  }

  /** Puts a shell script on PATH. */
  async install(name: string, script: string): Promise<void> {
    await writeScript(join(this.path, name), script);
  }

  start(choice?: string, by = reaper, env: Readonly<Record<string, string>> = {}): Promise<Toxiproxy> {
    const options = { ...OPTIONS, choice, onStep: (step: string) => this.steps.push(step) };
    return startToxiproxy(by, this.logs, options, { env: { ...this.env, ...env }, releases: this.releases });
  }

  /** Lists the files in the cache, except the finished server. */
  async unfinished(): Promise<readonly string[]> {
    return (await readdir(dirname(this.cached))).filter((name) => name !== "toxiproxy-server");
  }
}

async function writeScript(place: string, script: string): Promise<void> {
  await writeFile(place, `#!/bin/sh\n${script}\n`);
  await chmod(place, 0o755);
}

/** A fake server that reports the old Toxiproxy version 2.5.0. */
const OLD = `require("http").createServer((_, answer) => answer.end("2.5.0")).listen(process.argv[1], "127.0.0.1")`;

/** Replaces Go: it copies the real server, because a build takes half a minute. */
const GO = (before: string): string => `${before}\n/bin/cp ${real} "$GOBIN/server"`;

test("a server on PATH is used before a cached one", async () => {
  const machine = await Machine.create();
  await symlink(real, join(machine.path, "toxiproxy-server"));
  await writeScript(machine.cached, "exit 1");
  expect((await machine.start()).origin).toBe("on PATH");
});

test("a cached server starts without a build or a download, and works", async () => {
  const machine = await Machine.create();
  await symlink(real, machine.cached);
  await machine.install("go", "exit 1");
  const toxiproxy = await machine.start();
  expect(toxiproxy.origin).toBe("cached");
  expect(machine.steps).toEqual([]);
  const link = await toxiproxy.openLink({ name: "works", upstream: new URL(toxiproxy.url).host });
  expect(await accepts(link.port)).toBe(true);
});

test("a server that only reports that its port is taken is started again on another port", async () => {
  const machine = await Machine.create();
  const taken = `echo $$ > "$HOME/pid"; echo "bind: address already in use"; exec /bin/sleep 1000`;
  await writeScript(machine.cached, `if [ -e "$HOME/pid" ]; then exec ${real} "$@"; fi; ${taken}`);
  const { origin, url } = await machine.start();
  expect(origin).toBe("cached");
  expect(await accepts(Number(new URL(url).port))).toBe(true);
  const first = await pidIn(join(machine.env["HOME"] ?? "", "pid"));
  await vi.waitUntil(() => !isAlive(first), { timeout: GONE_WITHIN_MS });
});

test("a build says how far it is, and starts anew at the usual priority once the run waits for it", async () => {
  const machine = await Machine.create();
  const starving = '[ -e "$HOME/tried" ] || { : > "$HOME/tried"; echo net/http >&2; exec /bin/sleep 1000; }';
  await machine.install("go", GO(starving));
  const states: string[] = [];
  const awaited = vi.waitFor(() => expect(states.at(-1)).toMatch(/\(1 of about \d+ packages/), 20_000);
  const options = { ...OPTIONS, onStep: () => undefined, onFetch: (state: string) => states.push(state), awaited };
  const started = await startToxiproxy(reaper, machine.logs, options, machine);
  expect(started.origin).toBe("built");
});

test("without a release, the server is built with Go once, and the progress line says so", async () => {
  const machine = await Machine.create();
  await machine.install("go", GO('echo "$@" > "$HOME/asked"'));
  expect((await machine.start()).origin).toBe("built");
  expect(machine.steps).toEqual([DOWNLOADING, BUILDING]);
  expect(await readFile(join(machine.env["HOME"] ?? "", "asked"), "utf8")).toBe(
    "install -v github.com/Shopify/toxiproxy/v2/cmd/server@v2.12.0\n",
  );
  expect((await machine.start()).origin).toBe("cached");
  expect(machine.steps).toHaveLength(2);
  expect(await machine.unfinished()).toEqual([]);
});

test("two runs can build at once", async () => {
  const machine = await Machine.create();
  await machine.install("go", GO("/bin/sleep 0.3"));
  const both = await Promise.all([machine.start(), machine.start()]);
  expect(both.map(({ origin }) => origin)).toEqual(["built", "built"]);
  expect(new Set(both.map(({ url }) => url)).size).toBe(2);
  expect(await machine.unfinished()).toEqual([]);
});

test.each([
  ["a file that is not a program", "not a program"],
  ["a program that ends at once", "#!/bin/sh\nexit 3\n"],
])("%s in the cache is replaced", async (_, content) => {
  const machine = await Machine.create();
  await writeFile(machine.cached, content);
  await chmod(machine.cached, 0o755);
  await machine.install("go", GO(""));
  expect((await machine.start()).origin).toBe("built");
  expect((await readFile(machine.cached)).equals(await readFile(real))).toBe(true);
});

test("a build that fails leaves no file, and the error has its last lines", async () => {
  const machine = await Machine.create();
  await machine.install("go", 'echo half > "$GOBIN/server"; echo "no space left" >&2; exit 1');
  await expect(machine.start()).rejects.toThrow(/put go on PATH.*the build failed; its last lines:\n {4}no space left/);
  expect(await readdir(dirname(machine.cached))).toEqual([]);
});

/** This script starts Toxiproxy in a separate process, which the test can kill. */
const RUN = `
  import { Reaper } from ${JSON.stringify(import.meta.resolve("../process/reaper.js"))};
  import { startToxiproxy } from ${JSON.stringify(import.meta.resolve("./toxiproxy.js"))};
  const options = { secrets: [], signal: new AbortController().signal, onStep: () => undefined };
  const [logs, env] = [process.argv[1], JSON.parse(process.argv[2])];
  const { url } = await startToxiproxy(new Reaper(), logs, options, { env, releases: ${JSON.stringify(NO_RELEASES)} });
  console.error(url);
`;

function run(machine: Machine): ChildProcess {
  const args = ["--input-type=module", "--eval", RUN, machine.logs, JSON.stringify(machine.env)];
  return spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
}

/** The reaper stops and removes everything within this time. */
const GONE_WITHIN_MS = 30_000;

test("a run that is killed during a build leaves nothing of it", async () => {
  const machine = await Machine.create();
  await machine.install("go", 'echo half > "$GOBIN/server"; echo $$ > "$HOME/pid"; exec /bin/sleep 1000');
  const killed = run(machine);
  const pid = await pidIn(join(machine.env["HOME"] ?? "", "pid"));
  killed.kill("SIGKILL");
  const isGone = async (): Promise<boolean> => (await readdir(dirname(machine.cached))).length === 0 && !isAlive(pid);
  await vi.waitUntil(isGone, { timeout: GONE_WITHIN_MS });
});

test("the server of a run that is killed ends", async () => {
  const machine = await Machine.create();
  await symlink(real, machine.cached);
  const killed = run(machine);
  const [url] = await once(killed.stderr ?? killed, "data");
  const port = Number(new URL(String(url).trim()).port);
  expect(await accepts(port)).toBe(true);
  killed.kill("SIGKILL");
  await vi.waitUntil(async () => !(await accepts(port)), { timeout: GONE_WITHIN_MS });
});

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

async function pidIn(place: string): Promise<number> {
  for (let tries = 0; tries < 500; tries += 1) {
    const pid = Number(await readFile(place, "utf8").catch(() => ""));
    if (pid > 0) return pid;
    await sleep(10);
  }
  throw new Error(`nothing was written to ${place}`);
}

/** Packs the file as a Toxiproxy release archive. */
async function archiveOf(file: string): Promise<Buffer> {
  const place = await mkdtemp(join(folder, "release-"));
  await copyFile(file, join(place, "toxiproxy-server"));
  await promisify(execFile)("tar", ["-czf", "archive.tar.gz", "toxiproxy-server"], { cwd: place });
  return readFile(join(place, "archive.tar.gz"));
}

class ReleaseServer implements AsyncDisposable {
  readonly #server: Server;

  private constructor(archive: Buffer) {
    this.#server = createServer((incoming, response) => {
      const isAsked = /^\/releases\/toxiproxy_2\.12\.0_[a-z]+_(amd|arm)64\.tar\.gz$/.test(incoming.url ?? "");
      response.writeHead(isAsked ? 200 : 404).end(isAsked ? archive : "");
    });
  }

  static async start(archive: Buffer): Promise<ReleaseServer> {
    const started = new ReleaseServer(archive);
    await new Promise<void>((resolve) => started.#server.listen(0, "127.0.0.1", resolve));
    return started;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/releases`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** The folders of the real `tar` and the programs that it calls. */
const SYSTEM = "/usr/bin:/bin";

test("a release with the pinned checksum is downloaded once, before Go is tried", async () => {
  const machine = await Machine.create();
  await machine.install("go", 'echo "$@" > "$HOME/asked"; exit 1');
  const archive = await archiveOf(real);
  await using server = await ReleaseServer.start(archive);
  const sha256 = createHash("sha256").update(archive).digest("hex");
  machine.releases = { url: server.url, sha256: { [`${process.platform}-${process.arch}`]: sha256 } };
  await machine.install("tar", `PATH=${SYSTEM} exec tar "$@"`);
  expect((await machine.start()).origin).toBe("downloaded");
  expect(machine.steps).toEqual([DOWNLOADING]);
  expect((await machine.start()).origin).toBe("cached");
  expect(await machine.unfinished()).toEqual([]);
});

test("the releases can come from a copy that the environment names", async () => {
  const machine = await Machine.create();
  await using server = await ReleaseServer.start(Buffer.from("other bytes"));
  const starting = machine.start(undefined, reaper, { IDEMPROOF_TOXIPROXY_RELEASES: `${server.url}/` });
  await expect(starting).rejects.toThrow(/toxiproxy_2\.12\.0_\S+ is not the pinned one/);
});

test("an old server on PATH is named and passed over", async () => {
  const machine = await Machine.create();
  await machine.install("toxiproxy-server", `exec ${process.execPath} -e '${OLD}' $4`);
  await symlink(real, machine.cached);
  expect((await machine.start()).origin).toBe("cached");
  expect(machine.steps).toEqual([
    expect.stringMatching(/ is Toxiproxy 2\.5\.0, which is too old: expected 2\.7 or newer; looking for another one$/),
  ]);
});

test("a release with another checksum is refused, and not kept", async () => {
  const machine = await Machine.create();
  await using server = await ReleaseServer.start(Buffer.from("other bytes"));
  machine.releases = { ...RELEASES, url: server.url };
  await machine.install("tar", `PATH=${SYSTEM} exec tar "$@"`);
  const pinned = RELEASES.sha256[`${process.platform}-${process.arch}`] ?? "";
  await expect(machine.start()).rejects.toThrow(
    new RegExp(`\\.tar\\.gz is not the pinned one: SHA-256 [0-9a-f]{64}, expected ${pinned}\\)`),
  );
  expect(await readdir(dirname(machine.cached))).toEqual([]);
});

test("without any server, the error lists every way to get one, and why each failed", async () => {
  const machine = await Machine.create();
  const name = `toxiproxy_2.12.0_${process.platform}_${process.arch === "x64" ? "amd64" : process.arch}.tar.gz`;
  await expect(machine.start()).rejects.toMatchObject({
    code: "unavailable",
    message: `network faults need Toxiproxy, and none was found. Do one of these:
  - give the URL of a running one in --toxiproxy or IDEMPROOF_TOXIPROXY_URL (not given)
  - put toxiproxy-server on PATH (not found)
  - put toxiproxy-server 2.12.0 at ${machine.cached} (not found)
  - let this machine download it once, from its release page or from a mirror in IDEMPROOF_TOXIPROXY_RELEASES (${NO_RELEASES.url}/${name} cannot be downloaded: bad port)
  - put go on PATH, to build it once (not found)
  - start a Docker engine that has ghcr.io/shopify/toxiproxy:2.12.0 or can pull it (not found)`,
  });
});

test("the error has the reason that docker gives", async () => {
  const machine = await Machine.create();
  await machine.install("docker", 'echo "Cannot connect to the Docker daemon" >&2; exit 1');
  await expect(machine.start()).rejects.toThrow("or can pull it (Cannot connect to the Docker daemon)");
});

test("a missing image is pulled, and its container uses the network of the host", async () => {
  const machine = await Machine.create();
  const run = `while [ "$1" != "-host" ]; do shift; done; exec ${real} "$@"`;
  await machine.install("docker", `echo "$@" >> "$HOME/asked"; case $1 in image) exit 1;; run) ${run};; esac`);
  expect((await machine.start()).origin).toBe("in Docker");
  expect(machine.steps.at(-1)).toBe("pulling ghcr.io/shopify/toxiproxy:2.12.0, once");
  expect(await readFile(join(machine.env["HOME"] ?? "", "asked"), "utf8")).toMatch(
    /^version\nimage inspect (\S+)\npull --quiet \1\nrun --rm --name \S+ --network host --env LOG_LEVEL \1 -host 127\.0\.0\.1 -port \d+\n$/,
  );
});

test("a container that outlives its docker command is removed at the end", async () => {
  const machine = await Machine.create();
  const run = `while [ "$1" != "-host" ]; do shift; done; exec ${real} "$@"`;
  await machine.install("docker", `echo "$@" >> "$HOME/asked"; case $1 in run) ${run};; esac`);
  const own = new Reaper();
  await machine.start("container", own);
  await own[Symbol.asyncDispose]();
  expect(await readFile(join(machine.env["HOME"] ?? "", "asked"), "utf8")).toMatch(
    /^run --rm --name (idemproof-toxiproxy-\S+) .*\nrm --force --volumes \1\n$/m,
  );
});

test("a container that was asked for and does not run is an error, and nothing else is tried", async () => {
  const machine = await Machine.create();
  await symlink(real, machine.cached);
  await machine.install("docker", 'echo "Cannot connect to the Docker daemon" >&2; exit 1');
  await expect(machine.start("container")).rejects.toMatchObject({
    code: "not-ready",
    message: expect.stringMatching(
      /^--toxiproxy container: ghcr\.io\S+ does not run \(Cannot connect to the Docker daemon\), expected .* or leave --toxiproxy out$/,
    ),
  });
});

test("another image can be named, such as one from the user's registry", async () => {
  const machine = await Machine.create();
  await machine.install("docker", 'case $1 in image) exit 1;; pull) echo "found no $3" >&2; exit 1;; esac');
  const env = { IDEMPROOF_TOXIPROXY_IMAGE: "registry.test/toxiproxy:own" };
  await expect(machine.start(undefined, reaper, env)).rejects.toThrow("found no registry.test/toxiproxy:own");
});

test("the server of a URL is used first, from the option or the environment, and is not ended", async () => {
  const machine = await Machine.create();
  await symlink(real, machine.cached);
  const own = new Reaper();
  const running = await machine.start("embedded", own);
  const [option, variable] = [
    await machine.start(`${running.url}/`),
    await machine.start(undefined, reaper, { IDEMPROOF_TOXIPROXY_URL: running.url }),
  ];
  for (const { url, openLink } of [option, variable]) {
    expect(url).toBe(running.url);
    expect(await accepts((await openLink({ name: "given", upstream: new URL(url).host })).port)).toBe(true);
  }
  const embedded = await machine.start("embedded", reaper, { IDEMPROOF_TOXIPROXY_URL: running.url });
  expect(embedded.url).not.toBe(running.url);
  await own[Symbol.asyncDispose]();
  expect(await accepts(Number(new URL(running.url).port))).toBe(false);
});

test("a wrong URL is an error, and nothing else is tried", async () => {
  const machine = await Machine.create();
  await symlink(real, machine.cached);
  const url = `http://127.0.0.1:${await freePort()}`;
  await expect(machine.start(undefined, reaper, { IDEMPROOF_TOXIPROXY_URL: url })).rejects.toMatchObject({
    code: "not-ready",
    message: expect.stringMatching(/^IDEMPROOF_TOXIPROXY_URL: Toxiproxy at 127\.0\.0\.1:\d+ does not respond to GET/),
  });
  for (const choice of ["nowhere", "http://a:b@127.0.0.1:8474", ""]) {
    await expect(machine.start(choice)).rejects.toMatchObject({
      code: "usage",
      message: "--toxiproxy: expected embedded, container or a URL such as http://127.0.0.1:8474, without a password",
    });
  }
});

test("a run that is to stop does not wait for the build", async () => {
  const machine = await Machine.create();
  await machine.install("go", "exec /bin/sleep 1000");
  const stop = new AbortController();
  const options = { ...OPTIONS, signal: stop.signal, onStep: () => setTimeout(() => stop.abort(), 200) };
  const starting = startToxiproxy(reaper, machine.logs, options, { env: machine.env, releases: NO_RELEASES });
  await expect(starting).rejects.toThrow("abort");
  expect(await readdir(dirname(machine.cached))).toEqual([]);
});

test("a server logs no connections, and is gone when its keeper ends", async () => {
  const machine = await Machine.create();
  await symlink(real, machine.cached);
  const own = new Reaper();
  const { url, openLink } = await machine.start(undefined, own);
  const link = await openLink({ name: "quiet", upstream: new URL(url).host });
  for (let count = 0; count < 20; count += 1) await accepts(link.port);
  await own[Symbol.asyncDispose]();
  expect(await accepts(link.port)).toBe(false);
  expect(await accepts(Number(new URL(url).port))).toBe(false);
  // The log need not be empty. It may have errors from connections that the server's shutdown closed.
  expect(await readFile(join(machine.logs, "toxiproxy-cached.log"), "utf8")).not.toMatch(/Accepted|Starting|Started/);
});
