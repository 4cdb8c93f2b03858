/** The kinds of trials in the scorecard's column `payload`, in running order. */

import { isWorthMeasuring, measureIdentity } from "../../experiments/identity/route-identity.ts";
import type { CellList } from "../listed-phase.ts";
import { ifKey } from "../phase-sizes.ts";
import { tryCrossedRequests } from "./crossed-trials.ts";
import { mayMergeOperations, tryDifferentOperations } from "./different-operations.ts";
import { tryOtherPayloads, tryUsedKeys } from "./other-payloads.ts";

/** These phases all run on one copy of the service, because they share one search for other valid field values. */
export const PAYLOAD: CellList["phases"] = [
  {
    title: "other payloads",
    play: tryOtherPayloads,
    size: ifKey(2),
    effort: 5,
    scenarios: ["each-field-changed", "other-payload-after-completion"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "keys of other requests",
    play: tryUsedKeys,
    size: ifKey(1),
    effort: 4,
    scenarios: ["same-key-other-route", "same-key-other-resource"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "other requests with an unfinished key",
    play: tryCrossedRequests,
    size: ifKey(2),
    effort: 2,
    after: ["held duplicates"],
    scenarios: ["other-payload-in-flight"],
    needsFirstEnvironment: true,
  },
  {
    title: "fields that make a request new",
    play: measureIdentity,
    size: ({ route, isQuick }) => Number(isWorthMeasuring(route, isQuick)),
    effort: 5,
    after: ["other users"],
    scenarios: ["each-field-changed"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "different operations",
    play: tryDifferentOperations,
    size: ({ route, hasKey }) => Number(hasKey || mayMergeOperations(route)),
    scenarios: ["missing-key"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
];
