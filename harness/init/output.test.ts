import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Failure } from "../core/fail.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { expectsNewVariables, requestsInDraft } from "./draft-marks.ts";
import { Output } from "./output.ts";

test("the command that completes a draft names the recording again", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-draft-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const output = await Output.at(join(directory, "target.yaml"), null, ["my session.har"]);
  const given = { name: "shop", place: {}, caller: {} };
  const { message } = await output.failure(new Failure("usage", "it broke"), given, []);
  expect(message).toMatch(/then: .*init \S*target\.yaml 'my session\.har'$/);
});

test.each([
  [["Take it from a variable"], true],
  [[], false],
])("a draft for a failure with the ways %j lets the next init look for variables: %s", async (ways, expected) => {
  const output = await Output.at(join(await temporaryFiles(), "target.yaml"), null);
  const given = { name: "shop", place: {}, caller: {} };
  await output.failure(new Failure("usage", "any words", { ways }), given, []);
  expect(expectsNewVariables(await readFile(output.path, "utf8"))).toBe(expected);
});

test("a draft remembers the requests for the next init, with every space", async () => {
  const requests = { words: ["api.json"], options: { body: '{\n  "note": "a  b"\n}' } };
  const output = await Output.at(join(await temporaryFiles(), "target.yaml"), null, [], requests);
  await output.leaveDraft({ name: "shop", place: {}, caller: {} }, []);
  expect(requestsInDraft(await readFile(output.path, "utf8"))).toEqual(requests);
});
