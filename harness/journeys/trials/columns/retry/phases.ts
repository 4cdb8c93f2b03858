/** The kinds of trials in the scorecard's column `retry`, in running order. */

import { STATES_PHASE } from "../../../../model/run/progress.ts";
import { stepsToSearch } from "../../experiments/states/explore.ts";
import { hasSavedStates } from "../../experiments/states/open-states.ts";
import { tryKeyHarms } from "../../keys/key-harms.ts";
import type { CellList } from "../listed-phase.ts";
import { ifKey, ifOnce, keyChecks, OF_STATES, RARE, rare, scaled } from "../phase-sizes.ts";
import { tryBatches } from "./batch-trials.ts";
import { tryFinishedJob } from "./finished-job.ts";
import { noteRepeatLines } from "./journey-lines.ts";
import { tryLateRepeats } from "./late-repeats.ts";
import { tryOtherForms } from "./other-forms.ts";
import { tryOtherReplica } from "./other-replica.ts";
import { tryBounds } from "./related-operations.ts";
import { tryRepeat } from "./repeats.ts";
import { trySecondOperation } from "./second-operation.ts";
import { tryRetriesInStates } from "./state-retries.ts";
import { tryStates } from "./state-trials.ts";
import { noteUnmockedRepeats } from "./unmocked-repeats.ts";

/** The title of the phase that sends a request twice. It runs first, because its failure explains most later ones. */
export const REPEATS = "repeats";

export const RETRY: CellList["phases"] = [
  {
    title: REPEATS,
    play: async (route) => {
      await noteRepeatLines(route);
      await noteUnmockedRepeats(route);
      await tryRepeat(route);
    },
    size: () => 1,
    isBasic: true,
    needsFirstEnvironment: true,
  },
  {
    title: "late repeats",
    play: tryLateRepeats,
    size: (baseline) => ifOnce(scaled(3)(baseline))(baseline),
    scenarios: ["retry-after-answer", "resource-used-up"],
    isBasic: true,
  },
  {
    title: "repeats on another replica",
    play: tryOtherReplica,
    size: ifOnce(RARE),
    scenarios: ["retry-after-answer"],
    isBasic: true,
  },
  {
    title: "a second operation",
    play: trySecondOperation,
    size: rare,
    effort: 5,
    scenarios: ["same-key-other-route", "same-key-other-resource"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "repeats in another form",
    play: tryOtherForms,
    size: ({ isOnce }) => (isOnce ? 1 : RARE),
    scenarios: ["equal-spellings"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "odd keys and refused requests",
    play: tryKeyHarms,
    size: ifKey(1),
    effort: 8,
    scenarios: ["malformed-keys", "look-alike-keys", "keys-with-suffixes", "long-answers", "validation-error"],
  },
  { title: "related operations in turn", play: tryBounds, size: rare, effort: 5, scenarios: ["same-fact"] },
  { title: "batches", play: tryBatches, size: rare, scenarios: ["equal-spellings"], isBasic: true },
  { title: "finished jobs", play: tryFinishedJob, size: rare, scenarios: ["work-paused"] },
  // The phases in `after` run first. If one of their trials fails, the similar check of the idempotency key is not
  // judged, so one defect is not reported twice.
  { title: "checks of the key", ...keyChecks(false), after: ["bursts", "other users", "different operations"] },
  {
    title: STATES_PHASE,
    play: tryStates,
    isBasicFor: hasSavedStates,
    size: ({ route }) => RARE + stepsToSearch(route),
    effort: 1,
    scenarios: ["same-fact"],
    ...OF_STATES,
  },
  {
    title: "repeats in other states",
    play: tryRetriesInStates,
    size: ifOnce(1),
    scenarios: ["same-fact"],
    ...OF_STATES,
  },
];
