import { execSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { DAY, testRestoring } from "../../../dev/testing/restorable-contract.ts";
import { DataFiles } from "./data-files.ts";
import { RestorableFolder } from "./restorable.ts";

const DATA = String.raw`mkdir data cache node_modules; echo started > shop.log; echo 1 > still.txt; echo old > config.php
  echo '{"orders": [{"id": 1, "at": "${DAY}T10:00:00Z"}]}' > db.json; printf '\0\377' > data/photo-1.png`;
const CHANGE = `echo '{"orders": []}' > new; mv new db.json; rm -r data; mkdir -p out/7; echo paid > out/7/receipt.txt
  echo sent >> mail.log; echo request >> shop.log; echo new > config.php; echo 1 > cache/page; echo 1 > node_modules/a`;
const DUMP =
  "find . ! -name shop.log ! -path './node_modules/*' | sort | while read f; do echo $f; [ -d $f ] || cat $f; done";

let folder: string;
let store: RestorableFolder;
const run = async (script: string) => execSync(script, { cwd: join(folder, "own"), encoding: "latin1" });
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "idemproof-test-"));
  execSync("mkdir own user", { cwd: folder });
  await run(DATA);
  store = new RestorableFolder(new DataFiles(join(folder, "own"), []));
});
afterAll(async () => {
  await store[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

testRestoring(() => ({
  store,
  change: () => run(CHANGE),
  changed: ["db.json/orders", "data/photo-*.png", "out/*/receipt.txt", "mail.log", "config.php"].map(
    (name) => `file:${name}`,
  ),
  dump: () => run(DUMP),
}));

test("a restore writes through no link", async () => {
  const [first, before] = [await store.read(), await run(DUMP)];
  await run(`for f in a b photo-1.png; do echo mine > ../user/$f; done
    ln -sf ../user/a db.json; ln -f ../user/b still.txt; rm -r data; ln -s ../user data`);
  await store.write(first);
  expect(await run("cat ../user/*")).toBe("mine\n".repeat(3));
  expect(await run(DUMP)).toBe(before);
});
