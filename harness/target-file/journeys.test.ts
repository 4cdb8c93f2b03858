import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { readSavedJourney } from "./saved-journey.ts";
import { readTarget } from "./target-file.ts";

const START = 'start: { command: "./server ${port}", ready: GET / }';

async function read(journeys: string, place = START) {
  return readTarget(
    await temporaryFiles({ "target.yaml": `name: shop\n${place}\njourneys: ${journeys}`, "my a.http": "" }),
  );
}

test.each([
  ["{}", "found an empty map"],
  ["{ a: {} }", "found neither `command` nor `file`"],
  ["{ a: { command: x, file: my a.http } }", "found both"],
  ["{ a: { command: shop.har } }", "write `file` instead"],
  ["{ a: { file: b.http } }", "found no file b.http"],
  ["{ a: { file: [a.yaml, my a.http] } }", "expected it alone"],
])("the journeys %s are refused", async (journeys, message) => {
  await expect(read(journeys)).rejects.toThrow(message);
});

test("a journey needs a service that the run starts", async () => {
  await expect(read("{ a: { command: x } }", "urls: [http://127.0.0.1:1]")).rejects.toThrow("no `start`");
});

test("a file becomes the command that plays it", async () => {
  const { file } = await read("{ a: { file: my a.http } }");
  expect(file.journeys?.["a"]?.command).toMatch(/player\/main\.js'? '\/.*\/my a\.http'$/);
});

test("a saved step cannot use a value that no earlier step takes", async () => {
  const directory = await temporaryFiles({ "a.yaml": 'steps:\n  - request: { path: "/orders/${order}" }' });
  await expect(readSavedJourney(join(directory, "a.yaml"))).rejects.toThrow(/a\.yaml:2:.*found \$\{order\}/);
});
