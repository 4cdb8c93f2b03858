import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { choiceIn } from "./journey-offer.ts";

test("an answer is a command, also if it ends with the name of a recording", () => {
  for (const recordCommand of ["npm test", "./smoke.sh", "httpyac send shop.http"])
    expect(choiceIn(recordCommand)).toEqual({ words: [], options: { record: true, recordCommand } });
});

test("the path of a recording may be typed, quoted, or escaped", async () => {
  const path = join(await temporaryFiles({ "my shop.har": "{}" }), "my shop.har");
  for (const answer of [path, `'${path}'`, path.replaceAll(" ", "\\ ")])
    expect(choiceIn(answer)?.words).toEqual([path]);
  expect(choiceIn("missing.har")?.words).toEqual(["missing.har"]);
});

test("the words of the offer, a yes, and a no are not run", () => {
  expect(choiceIn("record")).toEqual({ words: [], options: { record: true } });
  expect(["openapi", "yes", "N"].map(choiceIn)).toEqual([null, null, null]);
});
