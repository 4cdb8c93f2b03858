import { getEventListeners } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { FIXTURES } from "../dev/testing/released-files.ts";
import * as api from "./index.ts";

const { check, explore, run, IdemproofError } = api;
const FAILED = join(FIXTURES, "9567da2", "known", "history.ndjson");
const circular: Record<string, unknown> = {};
circular["start"] = circular;

test("the API exports only what docs/reference/api.md promises", () => {
  expect(Object.keys(api).sort()).toEqual([
    "IdemproofError",
    "check",
    "defineTarget",
    "explore",
    "fuzz",
    "load",
    "merge",
    "run",
  ]);
});

test.each<[string, unknown, unknown]>([
  ["target: found undefined, expected the path of a target file", undefined, {}],
  ["target: found an empty string", "", {}],
  ["target: found a Promise", Promise.resolve({}), {}],
  ["target: found a URL", new URL("http://127.0.0.1"), {}],
  ["target.start.command: found a function", { start: { command: () => "" } }, {}],
  ["target.start: found an Object, expected one that does not contain itself", circular, {}],
  ["options: found null, expected an object", "none.yaml", null],
  ["did you mean failOnLimits?", "none.yaml", { failOnLimit: true }],
  ["seed: found NaN, expected a whole number", "none.yaml", { seed: Number.NaN }],
  ["concurrency: found 501, expected a whole number from 2 to 500", "none.yaml", { concurrency: 501 }],
  ["allowHost: found a string, expected an array of host names", "none.yaml", { allowHost: "localhost" }],
  ["only: found [a string, 1]", "none.yaml", { only: ["missing-key", 1] }],
  ["signal: found an AbortController, expected an AbortSignal", "none.yaml", { signal: new AbortController() }],
  ["database: found a string, expected embedded", "none.yaml", { database: "postgre://ann:secret@127.0.0.1" }],
  ["cwd: found a string, expected the path of a folder that exists", "none.yaml", { cwd: FAILED }],
])("a wrong argument is rejected: %s", async (message, target, options) => {
  const call = run(target as never, options as never);
  await expect(call).rejects.toBeInstanceOf(IdemproofError);
  await expect(call).rejects.toMatchObject({ code: "usage", message: expect.stringContaining(message) });
});

test("explore rejects an option of run that it would ignore", async () => {
  await expect(explore("none.yaml", { quick: true } as never)).rejects.toThrow('explore: found the option "quick"');
});

test("check returns the verdict although onProgress rejects, and leaves no listener on the signal", async () => {
  const { signal } = new AbortController();
  const report = await check(pathToFileURL(FAILED), { signal, onProgress: () => Promise.reject(new Error("broken")) });
  expect(report).toMatchObject({ verdict: "fail", passed: false, warnings: ["onProgress threw: broken"] });
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

test("an abort before or right after a call rejects it with the reason of the signal", async () => {
  const controller = new AbortController();
  const call = check(FAILED, { signal: controller.signal });
  controller.abort("enough");
  await expect(call).rejects.toBe("enough");
  await expect(run("none.yaml", { signal: controller.signal })).rejects.toBe("enough");
});
