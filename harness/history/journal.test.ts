import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { Journal } from "./journal.ts";

test("a late line of a closed journal does not reach the journal that reuses its buffer", async () => {
  const directory = await temporaryFiles({});
  const closed = new Journal(join(directory, "first"));
  await closed[Symbol.asyncDispose]();
  const open = new Journal(join(directory, "second"));
  open.recordText("own");
  closed.recordText("late");
  await open[Symbol.asyncDispose]();
  expect(readFileSync(open.path, "utf8")).toBe("own\n");
});
