import { expect, test } from "vitest";
import type { RouteTrial } from "../../../model/run/route-group.ts";
import type { FixedRequest } from "../route-requests.ts";
import { SharedBaselines } from "./shared-baselines.ts";

const rival = { name: "rival" } as FixedRequest;
const premises = { id: "rival", checkpoint: { atMs: 0, states: [] }, requests: [rival] };
const cleanWith = (open: readonly string[]) => ({ trial: {} as RouteTrial, play: { open } });

test("a baseline is shared only for the same requests, checkpoint, and settings, until it is forgotten", () => {
  const shared = new SharedBaselines();
  const clean = shared.add(premises, cleanWith([]));
  expect(shared.find({ ...premises, requests: [rival] })).toBe(clean);
  for (const other of [{ id: "with aliases" }, { checkpoint: { atMs: 0, states: [] } }, { requests: [{ ...rival }] }])
    expect(shared.find({ ...premises, ...other })).toBeUndefined();
  shared.forget((trial) => trial === clean.trial);
  expect(shared.find(premises)).toBeUndefined();
});

test("a baseline with a refused request stays in its environment", () => {
  const shared = new SharedBaselines();
  shared.add(premises, cleanWith(["rival"]));
  expect(shared.find(premises)).toBeUndefined();
});
