/** The repair for work that is repeated while the service has more requests than it can serve. */
import { counted } from "../../../../core/counted.ts";
import { isServerError, name } from "../../../../model/run/responses.ts";
import { isShed, isUnderLoad } from "../../../../model/run/shed-load.ts";
import { oncePerHistory } from "../../../judge/evidence/once.ts";
import { effectsFact } from "../executions.ts";
import type { Repair } from "../repair.ts";

/** The minimum share of rejected or timed-out requests that counts as overload. A short pause can explain fewer. */
const SHED_SHARE_MIN = 0.01;

const shedCount = oncePerHistory(({ attempts }) => attempts.filter(({ outcome }) => isShed(outcome)).length);

export const keepKeysUnderOverload: Repair = {
  id: "keep-keys-under-overload",
  title: "keep the key in force while requests wait in a queue",
  code: "update idempotency_keys set state = 'completed' … where key = $1 and token = $2",
  text: "A lease can end while its request waits, so check the token of the claim in the transaction of the effect. If the key store is too busy, respond with 503. Never go on without the key.",
  needsKeyBesideEffect: true,
  evidence(incident) {
    const { history, faults, attempts, effects } = incident;
    if (!isUnderLoad(history.scenario) || history.faults.length + faults.length > 0 || (effects?.length ?? 0) < 2)
      return null;
    // Skips operations with a server error. An effect that such an error leaves behind is a different defect.
    if (attempts.some(isServerError)) return null;
    const shed = shedCount(history);
    if (shed < history.attemptCount * SHED_SHARE_MIN) return null;
    const shown = attempts.filter(({ outcome }) => outcome.kind !== "responded" || outcome.status < 400);
    return {
      facts: [
        `${shed} of ${counted(history.attemptCount, "request")} in this history timed out, or got 429 or 503.`,
        `The client sent ${attempts.map(name).join(", ")}.`,
        effectsFact(incident),
      ],
      attempts: shown.length > 1 ? shown : attempts,
    };
  },
};
