import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

const SQLITE = "SQLite format 3\0 the developer's rows";
const WITHOUT_SANDBOX = `--import ${join(import.meta.dirname, "../../dev/testing/without-sandbox.js")}`;

/** This migration tries each action, and records the result. It exits with 1, so that the run ends too. */
const MIGRATION = `
const fs = require("fs"), net = require("net"), { once } = require("events"), config = require("./config.json");
const connect = (...to) => once(net.connect(...to), "connect");
const own = async (at) => {
  const server = net.createServer().listen(at);
  await once(server, "listening");
  await connect(at.path ?? server.address().port);
};
const actions = {
  port: () => connect(config.port, "127.0.0.1"),
  socket: () => connect(config.socket),
  write: () => fs.appendFileSync(config.file, "changed"),
  writeByLink: () => { fs.symlinkSync(config.file, "link"); fs.appendFileSync("link", "changed"); },
  journal: () => fs.writeFileSync(config.file + "-wal", "changed"),
  replace: () => { fs.writeFileSync("new", "changed"); fs.renameSync("new", config.file); },
  remove: () => fs.unlinkSync(config.file),
  ownPort: () => own({ port: 0 }),
  ownSocket: () => own({ path: "own.sock" }),
  ownDatabase: () => { fs.writeFileSync("data/new.db", ""); fs.appendFileSync("data/new.db", "row"); },
  reapedOrphan: async () => {
    const pid = Number(require("child_process").execSync("sleep 0.1 >/dev/null & echo $!"));
    const isGone = () => { try { return !process.kill(pid, 0); } catch { return true; } };
    for (let looks = 0; !isGone(); looks++) await new Promise((next, fail) => setTimeout(looks < 200 ? next : fail, 50));
  },
  log: () => fs.appendFileSync("app.log", "line"),
};
(async () => {
  const done = [];
  for (const [name, act] of Object.entries(actions)) try { await act(); done.push(name); } catch {}
  console.log("done:", JSON.stringify(done));
  process.exit(1);
})();`;
const OWN = ["ownPort", "ownSocket", "ownDatabase", "reapedOrphan", "log"];
const ALL = ["port", "socket", "write", "writeByLink", "journal", "replace", "remove", ...OWN];

/** Runs the migration in a project whose config names a server, a socket, and a database file of the developer. */
async function migrated(start: (port: number) => object, env = {}, flags: readonly string[] = []) {
  const server = createServer((socket) => socket.destroy());
  const local = createServer((socket) => socket.destroy());
  onTestFinished(() => void [server.close(), local.close()]);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const directory = await temporaryFiles({
    "migrate.cjs": MIGRATION,
    "data/orders": SQLITE,
    "app.log": `the sandbox blocked 127.0.0.1:${port}`,
    "a-draft.yaml": `# FIX: the sandbox blocked 127.0.0.1:${port}`,
  });
  const config = { port, socket: "dev.sock", file: join(directory, "data/orders"), password: "hunter2" };
  await writeFile(join(directory, "config.json"), JSON.stringify(config, null, 1));
  await once(local.listen(join(directory, "dev.sock")), "listening");
  const migrate = `${process.execPath} migrate.cjs`;
  await writeTargetFolder(directory, { start: { migrate, storeProxy: false, toxiproxy: false, ...start(port) } });
  const ran = await idemproof(["run", "target.yaml", "--only", "retry-after-answer", ...flags], { directory, env });
  const read = (name: string) => readFile(join(directory, name), "utf8").catch(() => null);
  return {
    ...ran,
    port,
    done: JSON.parse(/done: (.*)/.exec(ran.stderr)?.[1] ?? "null"),
    database: await read("data/orders"),
  };
}

test("a sandboxed command reaches only what is its own, and the failure names each block with its line", async () => {
  const { code, stderr, port, done, database } = await migrated(() => ({ sandbox: true }));
  expect(done).toEqual(OWN);
  expect(database).toBe(SQLITE);
  expect(code).toBe(2);
  expect(stderr).not.toContain("no sandbox");
  expect(stderr).not.toContain("hunter2");
  // macOS does not tell Idemproof what it has blocked.
  if (process.platform !== "linux") return;
  const failure = stderr.slice(stderr.indexOf("start.migrate ("));
  expect(failure).toContain(`to 127.0.0.1:${port}, which is no server of this run. That address is in config.json:2`);
  expect(failure).toContain(`sandbox: { allow: ["127.0.0.1:${port}"] }`);
  expect(failure).toContain("to ./dev.sock, which is no server of this run. That address is in config.json:3");
  expect(failure).toContain("of ./data/orders, a database file from before this run. That path is in config.json:4");
});

test("a run goes on if the service hides a block at its start, and its report names the block", {
  tags: "linux",
}, async () => {
  const directory = await temporaryFiles({ "dev.sqlite": SQLITE });
  const command = `echo changed >>${directory}/dev.sqlite; ${misbehaving("none")}`;
  await writeTargetFolder(directory, { start: { command, sandbox: true } });
  const args = ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--json"];
  const { code, stdout, stderr } = await idemproof(args, { directory });
  expect(code, stderr).toBe(0);
  expect(JSON.parse(stdout).notes).toContainEqual(
    expect.stringContaining(`the sandbox blocked ${directory}/dev.sqlite`),
  );
});

test("a call that is blocked during a request prevents a pass, until the file ignores it", {
  tags: "linux",
}, async () => {
  const calls: unknown[] = [];
  const bank = createServer((socket) => calls.push(socket.destroy()));
  onTestFinished(() => void bank.close());
  await once(bank.listen(0, "127.0.0.1"), "listening");
  const address = `127.0.0.1:${(bank.address() as AddressInfo).port}`;
  const directory = await temporaryFiles({
    "charge.cjs": `require("diagnostics_channel").subscribe("http.server.request.start", ({ request }) => {
      if (request.method === "POST") fetch("http://${address}").catch(() => {});
    });`,
  });
  const ran = async (sandbox: unknown) => {
    const command = `export NODE_OPTIONS='--require ./charge.cjs'; ${misbehaving("none")}`;
    await writeTargetFolder(directory, { start: { command, sandbox } });
    return idemproof(["run", "target.yaml", "--quick", "--only", "retry-after-answer"], { directory });
  };
  const { code, stdout } = await ran(undefined);
  expect([code, calls]).toEqual([3, []]);
  expect(stdout.replace(/\s+/g, " ")).toContain(`sandbox: { ignore: ["${address}"] }`);
  expect([(await ran({ ignore: [address] })).code, calls]).toEqual([0, []]);
});

test("a sandboxed command reaches what the file allows", async () => {
  const { done, stderr } = await migrated((port) => ({ sandbox: { allow: [port, "./dev.sock", "data/"] } }));
  expect(done).toEqual(ALL);
  expect(stderr).not.toContain("blocked");
});

test("install reaches no server or database of the user, and its failure says where the step belongs", async () => {
  const { done, database, stderr } = await migrated(() => ({
    sandbox: true,
    install: `${process.execPath} migrate.cjs`,
  }));
  expect([done, database]).toEqual([OWN, SQLITE]);
  if (process.platform === "linux") expect(stderr).toMatch(/config\.json:2.\n.*from start\.install to start\.migrate/);
});

test("install reaches the registry that its settings name", async () => {
  const install = `${process.execPath} migrate.cjs`;
  const env = (port: number) => ({ PORT: "${port}", npm_config_registry: `http://localhost:${port}/` });
  const { done } = await migrated((port) => ({ sandbox: true, install, env: env(port) }));
  expect(done).toEqual(["port", ...OWN]);
});

test("the sandbox is on unless the file says `sandbox: false`", async () => {
  const [unset, off] = await Promise.all([undefined, false].map((sandbox) => migrated(() => ({ sandbox }))));
  expect([unset?.done, unset?.database]).toEqual([OWN, SQLITE]);
  expect(off?.done).toEqual(ALL);
});

test("without a sandbox, a run names what is at risk and starts nothing", { tags: "linux" }, async () => {
  const start = () => ({ sandbox: true, install: "rm data/orders" });
  const { code, stderr, port, database } = await migrated(start, { NODE_OPTIONS: WITHOUT_SANDBOX });
  expect([code, database]).toEqual([2, SQLITE]);
  expect(stderr).toContain("nothing was started: this machine has no sandbox");
  expect(stderr).toContain(`localhost:${port} (config.json:2)`);
  expect(stderr).toContain("--skip-address-check");
});

test("with --skip-address-check, a run says that it has no sandbox and goes on", { tags: "linux" }, async () => {
  const env = { NODE_OPTIONS: WITHOUT_SANDBOX };
  const { stderr, done } = await migrated(() => ({ sandbox: true }), env, ["--skip-address-check"]);
  expect(done).toContain("port");
  expect(stderr).toContain("this machine has no sandbox");
  expect(stderr).not.toContain("the sandbox is on");
});

test("the report of a run on a machine without a sandbox says so", { tags: "linux" }, async () => {
  const directory = await temporaryFiles({});
  await writeTargetFolder(directory, { start: { sandbox: true } });
  const args = ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--json", "--skip-address-check"];
  const { stdout } = await idemproof(args, { directory, env: { NODE_OPTIONS: WITHOUT_SANDBOX } });
  expect(JSON.parse(stdout).notes).toContainEqual(expect.stringContaining("this machine has no sandbox"));
});
