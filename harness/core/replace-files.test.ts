import * as fs from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runProcess } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { replaceFiles } from "./replace-files.ts";

async function folder() {
  const directory = await temporaryFiles({ "a.yaml": "old a", "b.json": "old b" });
  const at = (name: string): string => join(directory, name);
  const texts = () => fs.readdirSync(directory).map((name) => fs.readFileSync(at(name), "utf8"));
  return { directory, at, texts };
}

test("a replaced file keeps its mode, and a link to it stays a link", async () => {
  const { at, texts } = await folder();
  fs.chmodSync(at("a.yaml"), 0o660);
  fs.symlinkSync("a.yaml", at("link"));
  replaceFiles([{ path: at("link"), content: "new" }]);
  expect(texts()).toEqual(["new", "old b", "new"]);
  expect([fs.statSync(at("a.yaml")).mode & 0o777, fs.readlinkSync(at("link"))]).toEqual([0o660, "a.yaml"]);
});

test("a link to a missing file gets that file, with its folder", async () => {
  const { at } = await folder();
  fs.symlinkSync("shared/known.json", at("link"));
  replaceFiles([{ path: at("link"), content: "new" }]);
  expect(fs.readFileSync(at("shared/known.json"), "utf8")).toBe("new");
});

test.each([
  ["it is read-only", 0o444, false],
  ["it already exists", 0o644, true],
])("no file changes if one cannot be written because %s", async (reason, mode, mustBeNew) => {
  const { at, texts } = await folder();
  fs.chmodSync(at("b.json"), mode);
  const files = [
    { path: at("a.yaml"), content: "new" },
    { path: at("b.json"), content: "new", mustBeNew },
  ];
  expect(() => replaceFiles(files)).toThrow(`b.json cannot be written (${reason})`);
  expect(texts()).toEqual(["old a", "old b"]);
});

test("a limit on the size of files cuts no file, and leaves no draft", async () => {
  const { directory, texts } = await folder();
  const script = `import { replaceFiles } from ${JSON.stringify(new URL("./replace-files.js", import.meta.url))};
    replaceFiles([{ path: "a.yaml", content: "new" }, { path: "b.json", content: "x".repeat(5000) }]);`;
  const words = ["-c", 'ulimit -f 1; exec "$@"', "sh", process.execPath, "--input-type=module", "-e", script];
  const { stderr } = await runProcess("/bin/sh", words, { directory });
  expect(stderr).toContain("b.json cannot be written (it would exceed the limit on the size of a file)");
  expect(texts()).toEqual(["old a", "old b"]);
});
