import { expect, test } from "vitest";
import type { JourneyStep } from "./journey.ts";
import { KeyEvidence } from "./key-evidence.ts";
import type { ReadyJourneys } from "./ready-journeys.ts";
import { causeOf } from "./sum-cause.ts";
import type { SumFinding } from "./sum-findings.ts";
import type { Answer, User } from "./user.ts";

test("a wrong sum names a key that was sent twice, although the responses show no ids", () => {
  const step = { route: "POST /refunds", hasKey: true, isOnce: true } as JourneyStep;
  const success = { is: "recorded", outcome: { kind: "responded", status: 204 } } as Answer;
  const evidence = new KeyEvidence();
  evidence.noteSuccess(step, { keyOf: () => "k-1" } as unknown as User, success, success);
  const found = { site: { name: "refunds", kind: "rows" }, steps: [step], harm: "twice" } as unknown as SumFinding;
  const ready = { stage: { secrets: [] } } as unknown as ReadyJourneys;
  expect(causeOf([found], evidence.sightings, ready)).toEqual({
    cause: expect.stringContaining("POST /refunds. One suspect is the key k-1"),
    key: "k-1",
  });
});
