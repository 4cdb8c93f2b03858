import { join } from "node:path";
import { expect, test } from "vitest";
import { readKnown } from "../api/reports/report-file.ts";
import { readClient } from "../clients/client-file.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { readSavedJourney } from "./saved-journey.ts";
import { readTarget } from "./target-file.ts";

const TARGET = `name: shop
start: { command: node server.js, env: { PORT: "\${port}" }, ready: GET / }
journeys: { smoke: { command: node smoke.js } }`;
const LATER = '{ "novelty": true, "format": 3, }';

test.for([
  ["target.yaml", "target.yaml", readTarget, 1],
  ["smoke.routes.yaml", "target.yaml", readTarget, 1],
  ["smoke.journey.yaml", "smoke.journey.yaml", readSavedJourney, 1],
  ["client.yaml", "client.yaml", readClient, 1],
  ["known.json", "known.json", readKnown, 2],
] as const)("%s of a later format is refused for that reason alone", async ([name, opened, read, newest]) => {
  const directory = await temporaryFiles({ "target.yaml": TARGET, [name]: LATER });
  const error = await read(join(directory, opened)).catch((thrown: unknown) => thrown);
  const text = `${name}(:1)?: found format 3, but this version of Idemproof reads at most format ${newest}. Update Idemproof$`;
  expect(error).toMatchObject({ code: "usage", message: expect.stringMatching(new RegExp(text)) });
  expect(String(error)).not.toContain("novelty");
});
