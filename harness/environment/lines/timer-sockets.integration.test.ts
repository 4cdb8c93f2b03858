import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { Reaper } from "../process/reaper.ts";
import { LineHook } from "./line-hook.ts";

const FILES = {
  "app.cjs": `const { setTimeout: sleep } = require("node:timers/promises");
setTimeout(() => process.exit(1), 1e6);
setInterval(() => console.log("a"), 1e6);
(function next() { setTimeout(() => next(console.log("b")), 1e6); })();
(async () => { for (;;) console.log(await sleep(1e6, "c")); })();`,
  "app.py": `import asyncio, threading, time
def a():
    while not time.sleep(999): print("a")
def b():
    while not threading.Event().wait(999): print("b")
async def c():
    while True: print(await asyncio.sleep(999, "c"))
for loop in a, b: threading.Thread(target=loop).start()
asyncio.run(c())`,
};

test.each(["node app.cjs", "python3 -u app.py"])("each loop of %s runs once whenever it is woken", async (command) => {
  const directory = await temporaryFiles(FILES);
  const log = join(directory, "log");
  await using reaper = new Reaper();
  using hook = await LineHook.add(reaper, directory, "senders");
  await reaper.start({
    file: "/bin/sh",
    args: ["-c", command],
    env: { PATH: process.env["PATH"] ?? "" },
    directory,
    log,
    secrets: [],
    stopSignal: "SIGTERM",
    sender: { worker: "clock" },
  });
  await expect.poll(() => hook.timers.list(), { timeout: 20_000 }).toHaveLength(3);
  const timers = await hook.timers.list();
  for (const timer of [...timers, ...timers, ...timers]) await hook.timers.wake(timer, AbortSignal.timeout(20_000));
  await expect
    .poll(() =>
      readFileSync(log, "utf8")
        .match(/\b[abc]$/gm)
        ?.sort()
        .join(""),
    )
    .toBe("aaabbbccc");
});
