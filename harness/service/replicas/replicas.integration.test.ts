import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { secretsOf } from "../../model/target/secrets.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { Environment } from "../environment.ts";
import { STORES } from "../stores/list.ts";

let folder = "";
let runs = 0;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-replicas-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

interface Opened {
  readonly lab: Environment;
  readonly logs: string;
}

async function open(
  parts: Parameters<typeof writeTargetFolder>[1],
  signal = new AbortController().signal,
): Promise<Opened> {
  runs += 1;
  const place = join(folder, `run-${runs}`);
  const target = await readTarget(await writeTargetFolder(place, parts));
  const logs = join(place, "logs");
  const lab = await Environment.open(target, {
    stores: STORES,
    stage: "calm",
    usesLinks: false,
    logs,
    secrets: secretsOf(target.file),
    signal,
    onStep: () => undefined,
  });
  return { lab, logs };
}

/** Returns the error of an environment that cannot open. It must be a `Failure`, which the user can correct. */
async function failureOf(parts: Parameters<typeof writeTargetFolder>[1]): Promise<string> {
  const error: unknown = await open(parts).then(
    async ({ lab }) => {
      await lab[Symbol.asyncDispose]();
      return null;
    },
    (thrown: unknown) => thrown,
  );
  expect(error).toMatchObject({ name: "Failure" });
  return (error as Error).message;
}

describe.concurrent("a lab", () => {
  test("starts a replica again that ended under a fault, and leaves one away that ended without", async () => {
    const { lab } = await open({ start: { command: misbehaving("exits") } });
    await using _ = lab;
    const [url] = lab.target.urls;
    const order = () => fetch(new URL("/orders", url), { method: "POST", body: "{}" });
    const seen: string[] = [];
    let isDisturbed = true;
    lab.target.supervision?.follow({
      isDisturbed: () => isDisturbed,
      ended: (replica) => seen.push(`${replica} ended`),
      returned: (replica) => seen.push(`${replica} returned`),
    });
    await expect(order()).rejects.toThrow();
    await vi.waitUntil(() => seen.includes("0 returned"), { timeout: 30_000 });
    await lab.target.supervision?.settled();
    expect(lab.target.ended()).toBeNull();
    expect((await fetch(new URL("/health", url))).status).toBe(200);
    isDisturbed = false;
    await expect(order()).rejects.toThrow();
    await vi.waitUntil(() => lab.target.ended() !== null, { timeout: 30_000 });
    expect(lab.target.ended()).toContain("replica 0 ended with exit code 3");
    expect(seen).toEqual(["0 ended", "0 returned"]);
  });

  test("gives up on a replica that cannot start again, when its watch has ended", async () => {
    const command = `mkdir \${scratch}/started || exit 4; ${misbehaving("exits")}`;
    const { lab } = await open({ start: { command, replicas: 1 } });
    await using _ = lab;
    const { supervision, urls } = lab.target;
    const ended = vi.fn();
    const unfollow = supervision?.follow({ isDisturbed: () => true, ended, returned: () => undefined });
    await expect(fetch(new URL("/orders", urls[0]), { method: "POST", body: "{}" })).rejects.toThrow();
    await vi.waitUntil(() => ended.mock.calls.length > 0, { timeout: 30_000 });
    unfollow?.();
    await supervision?.settled();
    expect(lab.target.ended()).toContain("replica 0 ended with exit code 4");
  });

  test("starts every replica on a port of its own, with its number, and ends them", async () => {
    const command = `echo "replica \${replica} on \${port}"; ${misbehaving("none")}`;
    const { lab, logs } = await open({ start: { command, replicas: 3 } });
    await using _ = lab;
    expect(lab.target.urls).toHaveLength(3);
    expect(new Set(lab.target.urls.map(({ port }) => port)).size).toBe(3);
    for (const [number, url] of lab.target.urls.entries()) {
      expect((await fetch(new URL("/health", url))).status).toBe(200);
      expect(await readFile(join(logs, `replica-${number}.log`), "utf8")).toContain(`replica ${number} on ${url.port}`);
    }
    expect(lab.target.ended()).toBeNull();
    await lab[Symbol.asyncDispose]();
    for (const url of lab.target.urls) await expect(fetch(url)).rejects.toThrow();
  });

  test("says which replica ended, how, and where its output is", async () => {
    const { lab, logs } = await open({ start: { command: misbehaving("exits"), replicas: 2 } });
    await using _ = lab;
    await fetch(new URL("/orders", lab.target.urls[1]), { method: "POST" }).catch(() => undefined);
    await expect
      .poll(() => lab.target.ended())
      .toBe(`replica 1 ended with exit code 3 (its output is in ${logs}/replica-1.log)`);
  });

  test("tries another port when the first one was taken meanwhile", async () => {
    const command = `if mkdir taken; then echo 'Error: listen EADDRINUSE: address already in use' >&2; exit 1; fi; ${misbehaving("none")}`;
    const { lab } = await open({ start: { command } });
    await using _ = lab;
    expect((await fetch(new URL("/health", lab.target.urls[0]))).status).toBe(200);
  });

  test("starts slow replicas together only after a migration, and starts one again that a conflict has ended", async () => {
    const slow = "echo begin >> ${scratch}/order; sleep 5; echo end >> ${scratch}/order";
    const endsOnce = (replica: number) => `if [ \${replica} = ${replica} ] && mkdir \${scratch}/once; then exit 1; fi`;
    const orderOf = async (first: string, migrate?: string) => {
      const { lab } = await open({ start: { command: `${first}; ${misbehaving("none")}`, migrate, replicas: 2 } });
      await using _ = lab;
      for (const url of lab.target.urls) expect((await fetch(new URL("/health", url))).status).toBe(200);
      return (await readFile(join(lab.target.names["scratch"] ?? "", "order"), "utf8")).trim().replaceAll("\n", " ");
    };
    const retried = [0, 1].map((replica) => orderOf(`${slow}; ${endsOnce(replica)}`, "true"));
    expect(await Promise.all([orderOf(slow), orderOf(slow, "true"), ...retried])).toEqual([
      "begin end begin end",
      "begin begin end end",
      "begin begin end end begin end",
      "begin begin end end begin end",
    ]);
  }, 60_000);

  test("gives up when every port is taken, and shows what the service wrote", async () => {
    const words = await failureOf({ start: { command: "echo EADDRINUSE ${port}; exit 1" } });
    expect(words).toMatch(
      /^replica 0 ended with exit code 1 before it was ready; its last lines:\n( {4}EADDRINUSE \d+\n?){3}$/,
    );
  });

  test.each<[string, object, RegExp]>([
    [
      "that exits at once",
      { command: "echo no config >&2; exit 2 # ${port}" },
      /^replica 0 ended with exit code 2 before it was ready; its last lines:\n {4}no config$/,
    ],
    [
      "that is killed",
      { command: "kill -9 $$ # ${port}" },
      /^replica 0 ended with SIGKILL before it was ready; its last lines:\n {4}\(it wrote nothing\)$/,
    ],
    [
      "that goes to the background",
      { command: `${misbehaving("none").replace("exec ", "")} >/dev/null 2>&1 </dev/null & true` },
      /^replica 0 ended with exit code 0 \(the command must stay in the foreground\)/,
    ],
    [
      "whose command does not exist",
      { command: "no-such-command ${port}" },
      /^replica 0 ended with exit code 127 before it was ready; its last lines:\n.*not found/,
    ],
    [
      "that never listens",
      { command: "echo waiting; sleep 1000 # ${port}", readyMs: 500 },
      /^replica 0 was not ready within 500 ms \(start\.readyMs\): GET \/health got no connection \(ECONNREFUSED\), expected a 2xx; its last lines:\n {4}waiting$/,
    ],
    [
      "that is not ready",
      { command: misbehaving("fails", "start"), readyMs: 4_000 },
      /^replica 0 was not ready within 4000 ms \(start\.readyMs\): GET \/health got 500, expected a 2xx/,
    ],
    [
      "that never answers",
      { command: misbehaving("silent", "start"), readyMs: 3_000 },
      /got no response within 2000 ms, expected a 2xx/,
    ],
    [
      "that does not speak HTTP",
      { command: misbehaving("garbage", "start"), readyMs: 4_000 },
      /got something that is not an HTTP response \(Parse Error.*\), expected a 2xx/,
    ],
    [
      "that closes every connection",
      { command: misbehaving("closes", "start"), readyMs: 4_000 },
      /got a connection that was closed before the response/,
    ],
    [
      "that answers without end",
      { command: misbehaving("huge", "start"), readyMs: 4_000 },
      /got a response too large to read completely/,
    ],
    [
      "that sends headers without end",
      { command: misbehaving("endless-headers", "start"), readyMs: 4_000 },
      /got (something that is not an HTTP response \(Parse Error: Header overflow\)|no response within 2000 ms)/,
    ],
    ["in a folder that does not exist", { directory: "nowhere" }, /^start\.directory: found no folder .*nowhere$/],
    [
      "whose preparation fails",
      { prepare: "echo no registry >&2; exit 1" },
      /^start\.prepare \(echo no registry >&2; exit 1\) ended with exit code 1; its last lines:\n {4}no registry$/,
    ],
    [
      "whose preparation hangs",
      { prepare: "echo half done; sleep 1000", prepareMs: 500 },
      /^start\.prepare \(.*\) was not done within 500 ms \(start\.prepareMs\); its last lines:\n {4}half done$/,
    ],
    [
      "whose preparation prints a secret",
      { prepare: "echo alice-token; false" },
      /^start\.prepare \(echo \[redacted\]; false\) ended with exit code 1; its last lines:\n {4}\[redacted\]$/,
    ],
  ])("says what is wrong with a target %s", async (_, start, words) => {
    expect(await failureOf({ start })).toMatch(words);
  });

  test("says that a target does not listen on its second port", async () => {
    const start = { env: { PORT: "${port}", SECOND: "${http2Port}" }, readyMs: 4_000 };
    const words = await failureOf({ start, http2: "${http2Port}" });
    expect(words).toMatch(/GET \/health got a response, but nothing listens at \$\{http2Port\} \(\d+\)/);
  });

  test("does not wait for the other replicas when one has failed", async () => {
    const command = `case \${replica} in 0) ${misbehaving("none")};; 1) exit 5;; esac; sleep 1000`;
    expect(await failureOf({ start: { command, replicas: 3, readyMs: 600_000 } })).toContain(
      "replica 1 ended with exit code 5",
    );
  });

  test("restarts a replica on the same port with further variables, and later without them", async () => {
    const command = `echo "[$HELLO $OTHER $PORT]"; ${misbehaving("none")}`;
    const env = { PORT: "${port}", HELLO: "there" };
    const { lab, logs } = await open({ start: { command, env, redeploy: { env: { OTHER: "on ${port}" } } } });
    await using _ = lab;
    const [url] = lab.target.urls;
    const { stop, restart, redeployed } = lab.target.controls;
    await stop?.(0);
    await expect(fetch(new URL("/health", url))).rejects.toThrow();
    // The test stopped the replica on purpose, so it does not count as ended.
    expect(lab.target.ended()).toBeNull();
    await restart?.(0, redeployed);
    expect((await fetch(new URL("/health", url))).status).toBe(200);
    await stop?.(0);
    await restart?.(0);
    const port = url?.port;
    expect((await readFile(join(logs, "replica-0.log"), "utf8")).match(/\[.*\]/g)).toEqual([
      `[there  ${port}]`,
      `[there on ${port} ${port}]`,
      `[there  ${port}]`,
    ]);
  });

  test("tries a restart again if the replica ends before it is ready, but not for ever", async () => {
    const starts = join(folder, "starts");
    const command = `echo >> ${starts}; case $(($(wc -l < ${starts}))) in 1|3) ;; *) exit 7;; esac; ${misbehaving("none")}`;
    const { lab } = await open({ start: { command, replicas: 1 } });
    await using _ = lab;
    const { stop, restart } = lab.target.controls;
    await stop?.(0);
    await restart?.(0);
    expect((await fetch(new URL("/health", lab.target.urls[0]))).status).toBe(200);
    await stop?.(0);
    await expect(restart?.(0)).rejects.toThrow("replica 0 ended with exit code 7");
    expect(await readFile(starts, "utf8")).toHaveLength(6);
  });

  test("kills a replica that does not end when it is asked to", async () => {
    const { lab } = await open({ start: { command: misbehaving("ignores-sigterm") } });
    await using _ = lab;
    await lab.target.controls.stop?.(0);
    await expect(fetch(new URL("/health", lab.target.urls[0]))).rejects.toThrow();
  });

  test("runs `prepare` once, in the service's folder, without the variables of single replicas", async () => {
    const prepare = 'echo "$HELLO|$(printenv PORT || echo none)|$(basename "$PWD")" > prepared; echo prepared';
    const { lab, logs } = await open({ start: { prepare, replicas: 2, env: { PORT: "${port}", HELLO: "there" } } });
    await lab[Symbol.asyncDispose]();
    expect(await readFile(join(logs, "prepare.log"), "utf8")).toBe("prepared\n");
    const place = join(logs, "..");
    expect(await readFile(join(place, "prepared"), "utf8")).toMatch(/^there\|none\|run-\d+\n$/);
    expect((await readdir(logs)).sort()).toEqual(["prepare.log", "replica-0.log", "replica-1.log"]);
  });
});
