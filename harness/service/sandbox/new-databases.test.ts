import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

test.each([
  ["is removed at the exit", false],
  ["stays if another environment has removed an older file", true],
])("a new database %s", async (_, mayHoldOldData) => {
  const folder = await temporaryFiles();
  const script = `
    import { writeFileSync } from "node:fs";
    import { removeAtEnd } from "${new URL("./new-databases.js", import.meta.url)}";
    writeFileSync("shop.db", "");
    removeAtEnd({ paths: ["shop.db"], mayHoldOldData: false });
    removeAtEnd({ paths: [], mayHoldOldData: ${mayHoldOldData} });`;
  execFileSync(process.execPath, ["--input-type=module", "--eval", script], { cwd: folder, stdio: "pipe" });
  expect(existsSync(join(folder, "shop.db"))).toBe(mayHoldOldData);
});
