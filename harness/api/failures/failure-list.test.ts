import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { failuresIn } from "./failure-list.ts";

test.each(["9567da2/failures/no-fingerprint", "e88784bf/rivals", "e3d817d5/rivals"])(
  "the open failures in %s keep their fields, and get those that they lack",
  (folder) => {
    const text = readFileSync(join(FIXTURES, folder, "open.json"), "utf8");
    const added = { finding: expect.any(String), headline: expect.any(String), cause: expect.any(String) };
    expect(failuresIn(text)).toEqual(JSON.parse(text).map((stored: object) => ({ ...added, ...stored })));
  },
);
