// @module-tag linux
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { Reaper } from "../process/reaper.ts";
import { runStep } from "../start/start-step.ts";
import type { TargetStart } from "../start/target-command.ts";
import { Sandbox } from "./sandbox.ts";

async function server() {
  const one = createServer((socket) => socket.destroy());
  onTestFinished(() => void one.close());
  await once(one.listen(0, "127.0.0.1"), "listening");
  return (one.address() as AddressInfo).port;
}

test("a command beside a compose file reaches the stack's database, and not the user's", async () => {
  const [ofStack, ofUser] = [await server(), await server()];
  const directory = await temporaryFiles({
    "compose.yaml": "services: {}",
    "migrate.cjs": `for (const port of [${ofStack}, ${ofUser}])
      require("net").connect(port, "127.0.0.1", () => require("fs").appendFileSync("reached", String(port))).on("error", () => {});`,
  });
  const migrate = `${process.execPath} migrate.cjs`;
  const compose = { file: "compose.yaml", service: "api" };
  await writeTargetFolder(directory, { start: { compose, migrate, command: undefined, env: {}, sandbox: undefined } });
  const target = await readTarget(directory);
  const options = { logs: await temporaryFiles(), secrets: [], signal: new AbortController().signal, onStep: () => {} };
  await using reaper = new Reaper();
  const sandbox = await Sandbox.open(reaper, target, { ...options, stage: "calm", usesLinks: false }, async () => {});
  const names = { postgres: `postgres://127.0.0.1:${ofStack}/shop` };
  const start = target.file.start as TargetStart;
  await runStep(reaper, { ...options, start, directory, names, sandbox }, "migrate", migrate);
  expect(readFileSync(join(directory, "reached"), "utf8")).toBe(String(ofStack));
});
