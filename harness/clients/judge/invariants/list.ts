/** The invariants of `client` and of `stutter`, in the order of the report. */
import type { ClientFacts } from "../../../model/client/client-history.ts";
import type { ClientInvariant } from "../client-invariant.ts";
import { duplicatesCauseNoServerError } from "./duplicates-cause-no-server-error.ts";
import { finalAnswersAreFinal } from "./final-answers-are-final.ts";
import { inProgressIsNotFailure } from "./in-progress-is-not-failure.ts";
import { keyIsSent } from "./key-is-sent.ts";
import { keyIsUnguessable } from "./key-is-unguessable.ts";
import { oneKeyPerOperation } from "./one-key-per-operation.ts";
import { oneOperationPerKey } from "./one-operation-per-key.ts";
import { outcomeIsTold } from "./outcome-is-told.ts";
import { replayIsIdentical } from "./replay-is-identical.ts";
import { retriesBackOff } from "./retries-back-off.ts";
import { retryAfterIsObeyed } from "./retry-after-is-obeyed.ts";
import { testsStillPass } from "./tests-still-pass.ts";

export const clientInvariants: Readonly<Record<ClientFacts["mode"], readonly ClientInvariant[]>> = {
  client: [
    keyIsSent,
    oneKeyPerOperation,
    oneOperationPerKey,
    outcomeIsTold,
    inProgressIsNotFailure,
    finalAnswersAreFinal,
    keyIsUnguessable,
    retryAfterIsObeyed,
    retriesBackOff,
  ],
  stutter: [replayIsIdentical, testsStillPass, duplicatesCauseNoServerError, oneKeyPerOperation],
};
