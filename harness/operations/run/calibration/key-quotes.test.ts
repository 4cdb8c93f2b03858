import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { serving, stageAt } from "../../../dev/testing/stage.ts";
import { ietf07 } from "../../../model/contracts/ietf-07.ts";
import { keyFormOf } from "./key-quotes.ts";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-key-quotes-"));
});
afterAll(() => rm(directory, { recursive: true }));

async function formAt(response: (key: string) => string) {
  const keys: string[] = [];
  await using server = await serving((key, respond) => {
    keys.push(key);
    respond({ status: response(key) });
  });
  await using stage = await stageAt(server.url, null, join(directory, `${Math.random()}`));
  const form = await keyFormOf({ ...stage, target: { ...stage.target, contract: ietf07 } });
  return { ...form, keys };
}

const isQuoted = (key: string): boolean => /^".*"$/.test(key);

test("a target that takes the quotes of the IETF draft keeps its contract", async () => {
  const { contract, notes, keys } = await formAt((key) => (isQuoted(key) ? "201" : "400"));
  expect(keys).toEqual([expect.stringMatching(/^"[0-9a-f-]{36}"$/)]);
  expect({ contract, notes }).toEqual({ contract: ietf07, notes: [] });
});

test("a target that refuses the quotes is tried with bare keys, and the run reports the deviation", async () => {
  const { contract, notes } = await formAt((key) => (isQuoted(key) ? "400" : "201"));
  expect(contract.key.placement).toEqual({ header: "Idempotency-Key" });
  expect(notes).toEqual([expect.stringMatching(/^deviation from IETF draft.* refuses a key in quotes \(400/)]);
});

test("a target that refuses both forms keeps its contract, so that the refusal is shown as it was", async () => {
  expect(await formAt(() => "400")).toMatchObject({ contract: ietf07, notes: [] });
});

test("a target that is still starting is tried once more", async () => {
  let asked = 0;
  const { notes } = await formAt((key) => (++asked === 1 ? "503" : isQuoted(key) ? "400" : "201"));
  expect(notes).toHaveLength(1);
});
