import { join } from "node:path";
import { expect, test } from "vitest";
import { redirectWarnings } from "../../core/warning.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { Reaper } from "../process/reaper.ts";
import { LineHook } from "./line-hook.ts";

const FILES = {
  "app.cjs": 'require("http").get({ socketPath: "none", path: "/rates" }).on("error", () => {});',
  "app.py": 'import http.client; (lambda: http.client.HTTPConnection("127.0.0.1").putrequest("GET", "/rates"))()',
};

async function exitCodeOf(reaper: Reaper, directory: string, command: string, worker?: string) {
  const { exited } = await reaper.start({
    file: "/bin/sh",
    args: ["-c", command],
    env: { PATH: process.env["PATH"] ?? "" },
    directory,
    log: join(directory, "log"),
    secrets: [],
    stopSignal: "SIGTERM",
    ...(worker && { sender: { worker } }),
  });
  return (await exited).code;
}

test.each(["node app.cjs", "python3 app.py"])(
  "%s notes only while the hook is on, and only as a sender",
  async (app) => {
    const directory = await temporaryFiles(FILES);
    await using reaper = new Reaper();
    using hook = await LineHook.add(reaper, directory, "senders");
    expect(await exitCodeOf(reaper, directory, app, "mails")).toBe(0);
    expect([hook.isLoaded, hook.newNotes()]).toEqual([true, []]);
    hook.switchOn();
    await exitCodeOf(reaper, directory, app);
    await exitCodeOf(reaper, directory, app, "mails");
    expect(hook.newNotes()).toMatchObject([{ sender: "worker mails", text: "GET /rates", frames: [{ line: 1 }] }]);
  },
);

test.each([
  ["node node_modules/shop/app.cjs", "node_modules/shop/app.cjs"],
  ["node own.cjs", "own.cjs"],
  ["python3 site-packages/shop.py", "site-packages/shop.py"],
])("%s gets a line above the client library, in %s", async (command, file) => {
  const directory = await temporaryFiles({
    "own.cjs": 'require("shop/app.cjs");',
    "node_modules/shop/app.cjs": 'require("axios")();',
    "node_modules/axios/index.js": `module.exports = () => ${FILES["app.cjs"]}`,
    "site-packages/shop.py": '(lambda: __import__("requests"))()',
    "site-packages/requests.py": FILES["app.py"],
  });
  await using reaper = new Reaper();
  using hook = await LineHook.add(reaper, directory, "senders");
  hook.switchOn();
  await exitCodeOf(reaper, directory, command, "mails");
  expect(hook.newNotes()).toMatchObject([{ frames: [{ file, line: 1 }] }]);
});

test("a hook whose environment has ended is not loaded", async () => {
  const reaper = new Reaper();
  using hook = await LineHook.add(reaper, await temporaryFiles(FILES), "senders");
  await reaper[Symbol.asyncDispose]();
  expect(hook.isLoaded).toBe(false);
});

test("a worker that could not load the hook starts again without it", async () => {
  const directory = await temporaryFiles(FILES);
  const warnings: string[] = [];
  using _warnings = redirectWarnings((text) => warnings.push(text));
  await using reaper = new Reaper();
  using _hook = await LineHook.add(reaper, directory, "senders");
  const command = 'test -z "$NODE_OPTIONS" || { echo "--require is not allowed in NODE_OPTIONS"; exit 9; }';
  expect(await exitCodeOf(reaper, directory, command, "mails")).toBe(9);
  expect(await exitCodeOf(reaper, directory, command, "mails")).toBe(0);
  expect(warnings).toEqual([expect.stringContaining("the worker mails did not start with the hook")]);
});
