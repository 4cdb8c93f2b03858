import { expect, test } from "vitest";
import { digestOf, isDescribedAsIn, type ReplaySettings } from "../../model/run/replay-settings.ts";
import type { DirectOptions } from "./direct-options.ts";
import { directTarget } from "./direct-target.ts";
import { sourceArguments, sourceOf, targetAgain } from "./target-source.ts";

const PLAIN: DirectOptions = {
  url: ["http://127.0.0.1:1"],
  request: "POST /orders",
  body: '{"amount":1}',
  outcome: ["/amount"],
};
const size = { seed: 1, rounds: 1, samples: 1, concurrency: 2 };

async function replaySettingsOf(options: DirectOptions): Promise<ReplaySettings> {
  const target = await directTarget(options);
  const source = sourceOf(target, undefined, options);
  return { source, digest: digestOf(target), size, timeoutMs: 1, command: "" };
}

test("a target that options describe is the same again when it is read from its source", async () => {
  const options = { ...PLAIN, success: ["200"], contract: "stripe-v1", responsesOnly: true };
  expect(await targetAgain((await replaySettingsOf(options)).source, {})).toEqual(await directTarget(options));
});

test("the command that repeats a run includes statuses, fields, and contract", async () => {
  const { source } = await replaySettingsOf({ ...PLAIN, success: ["200", "201"], contract: "stripe-v1" });
  expect(sourceArguments(source).join(" ")).toBe(
    '--url http://127.0.0.1:1 --request POST /orders --body {"amount":1} --success 200,201 --outcome /amount --contract stripe-v1',
  );
});

test("a URL or a body with a secret is left out of the replay settings, and must be given again", async () => {
  const options = {
    ...PLAIN,
    url: ["http://ann:hidden-word@127.0.0.1:1"],
    body: '{"amount":1,"token":"other-word"}',
    header: ["authorization: Bearer other-word"],
  };
  const replaySettings = await replaySettingsOf(options);
  expect(JSON.stringify(replaySettings)).not.toMatch(/hidden-word|other-word/);
  expect(sourceArguments(replaySettings.source).join(" ")).not.toMatch(/hidden-word|other-word/);
  await expect(targetAgain(replaySettings.source, {})).rejects.toThrow(
    "--url '…' --body '…' --header 'authorization: …'",
  );
  const { url, body, header } = options;
  expect((await targetAgain(replaySettings.source, { url, body, header })).file.urls).toEqual(url);
});

test("a target with a renewed secret or another address is still the service of the run", async () => {
  const replaySettings = await replaySettingsOf({ ...PLAIN, header: ["authorization: Bearer old-secret"] });
  const again = { url: ["http://127.0.0.1:2"], header: ["authorization: Bearer renewed-secret"] };
  const target = await targetAgain(replaySettings.source, again);
  expect(target.file.urls).toEqual(again.url);
  expect(isDescribedAsIn(replaySettings, target)).toBe(true);
});

test("for a run of a target file, a replay refuses options that describe a target", async () => {
  await expect(targetAgain({ kind: "file", path: null }, { header: ["a: b"] })).rejects.toThrow(
    "found --header, expected it only for a run with --url",
  );
});
