import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Failure } from "../core/fail.ts";
import { Output } from "./output.ts";

test("the command that completes a draft names the recording again", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-draft-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const output = await Output.at(join(directory, "target.yaml"), null, ["my session.har"]);
  const given = { name: "shop", place: {}, caller: {} };
  const { message } = await output.failure(new Failure("usage", "it broke"), given, { candidates: [], notes: [] });
  expect(message).toMatch(/then: .*init \S*target\.yaml 'my session\.har'$/);
});
