import { test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { expectWokenThrice } from "../../dev/testing/woken-timers.ts";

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
  await expectWokenThrice(await temporaryFiles(FILES), command, "abc");
});
