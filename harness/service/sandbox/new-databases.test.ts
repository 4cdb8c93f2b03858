import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

async function afterRun(mayHoldOldData: boolean, cache = "cache") {
  const folder = await temporaryFiles({ "a-file": "" });
  const script = `
    import { openSync, writeFileSync, writeSync } from "node:fs";
    import { moveAtEnd } from "${new URL("./new-databases.js", import.meta.url)}";
    writeFileSync("shop.db", "rows");
    const ofOwnServer = openSync("shop.db-wal", "w");
    moveAtEnd({ paths: ["shop.db"], mayHoldOldData: false });
    moveAtEnd({ paths: [], mayHoldOldData: ${mayHoldOldData} });
    process.on("exit", () => writeSync(ofOwnServer, "later rows"));`;
  const options = { cwd: folder, env: { XDG_CACHE_HOME: join(folder, cache) }, encoding: "utf8" } as const;
  const { stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", script], options);
  return { folder, place: /It moves to (\S+)\./.exec(stderr)?.[1] ?? stderr };
}

test.each([
  ["into the cache", "cache"],
  ["to another name if the cache is not usable", "a-file"],
])("a new database moves %s, and keeps each write", async (_, cache) => {
  const { folder, place } = await afterRun(false, cache);
  expect(place.includes("new-databases")).toBe(cache === "cache");
  expect(existsSync(join(folder, "shop.db"))).toBe(false);
  const texts = ["", "-wal"].map((suffix) => readFileSync(resolve(folder, place + suffix), "utf8"));
  expect(texts).toEqual(["rows", "later rows"]);
});

test("a new database stays if another environment has removed an older file", async () => {
  const { folder } = await afterRun(true);
  expect(existsSync(join(folder, "shop.db"))).toBe(true);
});
