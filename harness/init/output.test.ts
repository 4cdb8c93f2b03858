import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Failure } from "../core/fail.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { expectsNewVariables } from "./draft-marks.ts";
import { Output } from "./output.ts";

test("the command that completes a draft names the recording again", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-draft-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const output = await Output.at(join(directory, "target.yaml"), null, ["my session.har"]);
  const given = { name: "shop", place: {}, caller: {} };
  const { message } = await output.failure(new Failure("usage", "it broke"), given, { candidates: [], notes: [] });
  expect(message).toMatch(/then: .*init \S*target\.yaml 'my session\.har'$/);
});

test.each([
  [["Take it from a variable"], true],
  [[], false],
])("a draft for a failure with the ways %j lets the next init look for variables: %s", async (ways, expected) => {
  const output = await Output.at(join(await temporaryFiles(), "target.yaml"), null);
  const given = { name: "shop", place: {}, caller: {} };
  await output.failure(new Failure("usage", "any words", { ways }), given, { candidates: [], notes: [] });
  expect(expectsNewVariables(await readFile(output.path, "utf8"))).toBe(expected);
});

test("a draft of an earlier release, which has no mark, still lets init look for variables", () => {
  expect(expectsNewVariables("# FIX: it got 500\n# the sandbox blocked a connection to localhost:5432\n")).toBe(true);
});
