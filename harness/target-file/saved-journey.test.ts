import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { REQUESTS_MAX } from "../model/target/journeys.ts";
import { readSavedJourney } from "./saved-journey.ts";

test("a saved journey above the limit is refused before any request is played", async () => {
  const text = `steps:\n${"  - request: { method: GET, path: / }\n".repeat(REQUESTS_MAX + 1)}`;
  const path = join(await temporaryFiles({ "a.yaml": text }), "a.yaml");
  await expect(readSavedJourney(path)).rejects.toThrow("found 10001 requests, expected at most 10000");
});
