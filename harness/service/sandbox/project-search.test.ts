import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { holderOf } from "./project-search.ts";

test.each([
  [25, ["mail.py:1"]],
  [6379, ["cache.js:1"]],
])("the blocked port %i is found only in lines that can mean a port", async (port, expected) => {
  const directory = await temporaryFiles({
    "mail.py": "MAIL_PORT = 25",
    "smoke.mjs": 'post("/bills", { amount: "25" })',
    "cache.js": "new Redis(6379)",
  });
  const { places } = await holderOf({ kind: "address", host: "127.0.0.1", port, isAbsent: false }, directory);
  expect(places.filter((place) => !place.startsWith("the variable"))).toEqual(expected);
});
