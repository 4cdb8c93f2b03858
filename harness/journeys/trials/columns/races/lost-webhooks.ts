/** Trials in which the webhook that a request causes never arrives. */

import { isStrict } from "../../experiments/bounds/answers.ts";
import { tryKind } from "../../experiments/bounds/bound-trials.ts";
import type { Phase } from "../../journey-route.ts";

export const tryLostWebhook: Phase = async (route, { isQuick }) => {
  if (!isQuick || isStrict(route, "lostWebhook")) await tryKind(route, "lostWebhook");
};
