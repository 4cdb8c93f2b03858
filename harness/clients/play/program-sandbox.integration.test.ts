import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

test("a client that ignores its URL reaches neither its usual API nor the user's files", {
  tags: "linux",
}, async () => {
  const calls: unknown[] = [];
  const usual = createServer(({ url }, response) => response.end(String(calls.push(url))));
  onTestFinished(() => void usual.close());
  await once(usual.listen(0, "127.0.0.1"), "listening");
  const address = `127.0.0.1:${(usual.address() as AddressInfo).port}`;
  const directory = await temporaryFiles({
    "paid.txt": "mine",
    "pay.mjs": `await import("node:fs/promises").then((fs) => fs.writeFile("paid.txt", "")).catch(() => {});
      await fetch("http://${address}/charges", { method: "POST" });`,
  });
  const ran = (...flags: string[]) => idemproof(["client", ...flags, "--", process.execPath, "pay.mjs"], { directory });
  const { code, stderr } = await ran();
  expect([code, calls]).toEqual([2, []]);
  expect(stderr).toMatch(new RegExp(`${address}. Let the program take its URL from API_URL`));
  await ran("--allow", address);
  expect([calls, readFileSync(join(directory, "paid.txt"), "utf8")]).toEqual([["/charges"], "mine"]);
});
