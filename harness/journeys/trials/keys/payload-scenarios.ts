/** Scenarios that reuse an idempotency key with a different valid payload, or with the corrected version of an invalid one. */

import type { Contract } from "../../../model/target/contract.ts";
import { describe } from "../../../model/target/operation.ts";
import { invalidPayload, otherPayloads, similarPayloads } from "./key-experiments.ts";
import { playWithKey, type Sent } from "./key-play.ts";
import { gotAll, isDocumented, type KeyScenario } from "./key-scenario.ts";
import { meetInFlight, retried } from "./retry-scenarios.ts";

const INVALID_AT_ONCE = 6;
const NO_OTHER = { notChecked: "no other value of a field was accepted and changed the effect" };
const NO_INVALID = { notChecked: "no negative number or empty text in its body got 400 or 422" };

export const otherPayload: KeyScenario = {
  id: "other-payload-after-completion",
  exercises: "no-replay-across-mismatch",
  isAlwaysShown: true,
  isPromised: refusesMismatch,
  families: ["other-payload"],
  async play(route) {
    const [other] = await otherPayloads(route);
    if (other === undefined) return NO_OTHER;
    return playWithKey(route, async (play) => {
      const first = await play.send();
      const got = await play.sendAndTell({ request: other.request, payload: { kind: "other" } }, first);
      await play.send();
      return { got };
    });
  },
};

export const otherPayloadInFlight: KeyScenario = {
  id: "other-payload-in-flight",
  isPromised: (contract) => refusesMismatch(contract) && isDocumented(contract.mismatchInFlight),
  families: ["other-payload", "duplicate-race"],
  async play(route) {
    const [other] = await otherPayloads(route);
    return other ? meetInFlight(route, { request: other.request, payload: { kind: "other" } }) : NO_OTHER;
  },
};

export const changedField: KeyScenario = {
  id: "each-field-changed",
  exercises: "every-outcome-field-is-fingerprinted",
  isPromised: (contract) => refusesMismatch(contract) && isDocumented(contract.fingerprint),
  families: ["other-payload"],
  async play(route) {
    const changed = (await otherPayloads(route)).map(
      ({ request, otherField }): Sent => ({ request, payload: { kind: "changed", field: `/${otherField}` } }),
    );
    return changed.length === 0 ? NO_OTHER : retried(route, {}, [...changed, ...(await similarPayloads(route))]);
  },
};

export const correctedRequest: KeyScenario = {
  id: "validation-error",
  exercises: "error-policy-is-kept",
  isPromised: ({ stored }) => isDocumented(stored.validation),
  async play(route) {
    const request = await invalidPayload(route);
    if (request === undefined) return NO_INVALID;
    const invalid: Sent = { request, payload: { kind: "invalid" } };
    return playWithKey(route, async (play) => {
      await play.send(invalid);
      await play.send(invalid);
      return { got: await play.sendAndTell({}) };
    });
  },
};

export const invalidAtOnce: KeyScenario = {
  id: "failing-duplicates-at-once",
  isPromised: ({ stored }) => isDocumented(stored.validation),
  async play(route) {
    const request = await invalidPayload(route);
    if (request === undefined) return NO_INVALID;
    const all = await playWithKey(route, (play) =>
      play.sendAtOnce(INVALID_AT_ONCE, { request, payload: { kind: "invalid" } }),
    );
    return gotAll(all.map(({ outcome }) => describe(outcome)).sort());
  },
};

function refusesMismatch({ fingerprint, mismatch }: Contract): boolean {
  return fingerprint !== "none" && isDocumented(mismatch);
}
