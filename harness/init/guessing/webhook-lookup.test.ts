import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { lookupResponses } from "./webhook-lookup.ts";

test("the README's response is tried first, then a success that the code compares with, then other states", async () => {
  const directory = await temporaryFiles({
    "README.md": 'We call `GET /payments/:id`, which returns `{"state":"open"}`.',
    "app.py": 'if payment["state"] == "failed": fail()\nif payment.get("state") != "SUCCEEDED": return',
  });
  expect(lookupResponses(new ProjectFiles(directory), "GET /payments/*", "/hooks")).toEqual([
    { state: "open" },
    { id: "${id}", state: "SUCCEEDED" },
    { id: "${id}", state: "failed" },
  ]);
});
