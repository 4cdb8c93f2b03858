import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { runProcess } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

const MODULE = JSON.stringify(new URL("./directory-list.js", import.meta.url));

test("a later reaper removes the directories of a killed one, and no others", async () => {
  const folders = ["idemproof-copy-killed", "idemproof-copy-living", "my-project"];
  const directory = await temporaryFiles(Object.fromEntries(folders.map((name) => [`${name}/file`, "text"])));
  const reaper = (code: string) =>
    runProcess(
      process.execPath,
      ["--input-type=module", "-e", `import { addToList, removeAbandoned } from ${MODULE}; ${code}`],
      { directory, env: { TMPDIR: directory } },
    );
  await reaper('addToList("idemproof-copy-killed"); addToList("my-project");');
  await reaper('addToList("idemproof-copy-living"); await removeAbandoned();');
  expect(readdirSync(directory)).toEqual([folders[1], expect.stringMatching(/^idemproof-list-/), folders[2]]);
});
