import { expect, test } from "vitest";
import { NO_TABLES, tablesOf } from "../restoring.ts";
import { partsOf } from "./saved-file.ts";
import { SegmentFolders } from "./segment-folders.ts";

const CONTENTS: Record<string, string> = { pdf: "%PDF\0", txt: "paid\n" };

/** A file named 0 stands for a project file that was deleted. */
function filesOf(names: string) {
  return new Map(
    names.split(" ").map((name) => {
      const bytes = name.includes("/0.") ? null : Buffer.from(CONTENTS[name.slice(-3)] ?? "\0");
      return [name, { bytes, mode: 0, parts: partsOf(name, bytes) }];
    }),
  );
}

test.each([
  ["an index", "x/1.toc x/1.seg", "x/2.toc x/1.seg x/2.seg", []],
  [
    "an index beside other files",
    "x/1.toc",
    "x/2.toc x/2.seg x/1.pdf x/a.txt y/1.bin",
    ["x/*.pdf", "x/a.txt", "y/*.bin"],
  ],
  ["an index that came with the project", "x/1.seg", "x/0.toc x/1.toc x/1.seg x/2.seg", []],
  ["files that are only added", "x/1.bin x/1.sig", "x/1.bin x/1.sig x/2.bin x/2.sig", ["x/*.bin", "x/*.sig"]],
  ["one file that is replaced", "x/1.bin", "x/2.bin", ["x/*.bin"]],
  ["a signed invoice that is replaced", "x/1.pdf x/1.sig", "x/2.pdf x/2.sig", ["x/*.pdf", "x/*.sig"]],
])("of %s, all but segments are compared, also in an earlier checkpoint", (_, before, after, compared) => {
  const [folders, files] = [new SegmentFolders(), filesOf(after)];
  const shown = folders.shown(
    tablesOf(
      [...files.values()].flatMap(({ parts }) => parts),
      NO_TABLES.tables,
    ).tables,
    files,
  );
  folders.learn(filesOf(before), files);
  expect([...shown].flatMap(([name, { rows }]) => (rows.size > 0 ? name.replace("file:", "") : []))).toEqual(compared);
});
