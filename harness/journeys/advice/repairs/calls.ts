/** Suggests fixes for an outgoing call that takes effect twice. */

import { hasSameValues } from "../../../report/trace/step-remarks.ts";
import { isAt, isCall, isLasting } from "../../../report/trace/timeline.ts";
import { cleanOf } from "../../judge/right-ends.ts";
import type { Repair, Seen } from "./seen.ts";

export function unstableProviderKey({ deeds, wrong, group }: Seen): Repair | undefined {
  const place = wrong.find(({ change, side }) => change.kind === "call" && side === "extra")?.change.place ?? "";
  const expected = cleanOf(group, [group.name])?.end.changes.filter((change) => change.place === place).length;
  const calls = deeds.filter(isCall).filter((one) => isLasting(one) && isAt(one, [place]));
  const [pair] = calls.flatMap((one, at) =>
    calls
      .slice(at + 1)
      .flatMap((other) => (expected === 1 || hasSameValues(one, other) ? { one: one.step, other: other.step } : [])),
  );
  if (pair === undefined || pair.one.hasIgnoredKey || place in group.facts.faultMay) return undefined;
  const [key, otherKey] = [pair.one, pair.other].map((one) => one.key ?? one.undeclaredKey);
  if (key !== undefined && key === otherKey) return undefined;
  return {
    id: "stable-provider-key",
    about: pair.one,
    title: "send the call with a provider key that is the same in every try",
    text: `Make it from the key of the request, or from an id that is committed before the call.${key ? "" : " If the provider takes no key, ask it about the first call before you call again."}`,
    facts: [`${place} took effect twice, ${key ? "under two provider keys" : "without a provider key"}.`],
  };
}

/**
 * Detects racing duplicates that call the provider with different idempotency keys,
 * while the service's own rows are correct.
 */
export function racingProviderKeys(seen: Seen): Repair | undefined {
  const { group, wrong } = seen;
  const isOwn = group.name in group.facts.onceBy && new Set(seen.trial.sent).size === 1 && !seen.trial.end.isInJob;
  const advice = isOwn && wrong.every(({ change }) => change.kind === "call") ? unstableProviderKey(seen) : undefined;
  return advice?.about?.type === "call" && advice.about.key ? advice : undefined;
}

export function unscopedProviderKey({ violation, deeds, group }: Seen): Repair | undefined {
  if (violation.kind !== "shared-provider-key") return undefined;
  const parts = group.name in group.facts.onceBy ? "the user and the key" : "the id of the object and the action";
  return {
    id: "provider-key-per-operation",
    about: deeds.findLast(isCall)?.step,
    title: `make the provider key from ${parts}`,
    text: `Each operation needs its own key and reference at the provider, where all of your users share one account. Make them from ${parts}, and never from the payload.`,
    facts: ["The second request is another operation, and it causes no effect at the provider."],
  };
}

/** Detects a call that is repeated without a status lookup, at a provider that ignores idempotency keys. */
export function blindRetry({ deeds, wrong, group }: Seen): Repair | undefined {
  const place = wrong.find(({ change, side }) => change.kind === "call" && side === "extra")?.change.place ?? "";
  const { keylessCalls, faultMay } = group.facts;
  const calls = deeds.filter(isCall);
  const [first, second] = calls.filter((one) => isLasting(one) && isAt(one, [place]));
  if (!(place in keylessCalls && place in faultMay) || first === undefined || second === undefined) return undefined;
  if (calls.slice(calls.indexOf(first), calls.indexOf(second)).some(({ step }) => step.result === "read"))
    return undefined;
  return {
    id: "ask-the-provider",
    about: second.step,
    title: "ask the provider about the first call before you call again",
    text: "Commit a reference before the call, and keep it after a timeout. Let each retry look that reference up at the provider.",
    facts: [`${place} took effect twice, with no lookup between the two calls.`],
  };
}

/** Detects a retry that repeats a call after its status lookup has failed, although the first call's result is unknown. */
export function ignoredLookupError({ trial, deeds, wrong }: Seen): Repair | undefined {
  const [, second] = trial.plan?.steps ?? [];
  const isRepeated = wrong.some(({ change, side }) => change.kind === "call" && side === "extra");
  if (second?.do !== "fail" || second.fault.at.kind !== "lookup" || !isRepeated) return undefined;
  const { place } = second.fault.at;
  return {
    id: "ask-the-provider",
    about: deeds.filter(isCall).findLast((one) => isAt(one, [place]))?.step,
    title: "call again only if the provider says that it has no such object",
    text: "An error of the lookup leaves the result unknown. Keep the key unfinished, and respond with 503.",
    facts: [`${place} failed, and the service then repeated its call.`],
  };
}
