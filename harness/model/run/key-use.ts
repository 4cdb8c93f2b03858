/** Classifies how a trial reuses an idempotency key: with another payload, user, object, or route. */
import { plainPlaces } from "./plain-places.ts";
import type { RelatedTrial } from "./related.ts";
import type { MemberFacts, RouteFacts, TrialEnd } from "./route-facts.ts";
import { formIn } from "./route-identity.ts";

/** The suffix for the name of a copied request that differs only in its idempotency key. */
export const NEW_KEY = "with a new key";

export type KeyUse =
  | { readonly by: "payload"; readonly field: string }
  | { readonly by: "user" }
  /** The key is reused on the same route with another id in the path. That object may also belong to another user. */
  | { readonly by: "object" }
  | { readonly by: "route"; readonly route: string };

/** How the trial reuses an idempotency key for a different request. Undefined if it does not. */
export function keyUseIn(
  { facts }: { readonly facts: Pick<RouteFacts, "route" | "requests"> },
  { kind, sent }: Pick<RelatedTrial, "kind" | "sent">,
): KeyUse | undefined {
  const member = sent.findLast((one) => / (with another|as the user of|with the key of) /.test(one));
  if (kind !== "variation" || member === undefined || member.endsWith(NEW_KEY)) return undefined;
  if (formIn({ sent }) !== undefined) return undefined;
  const { otherField: field, route: own } = facts.requests[member] ?? factsInName(member);
  if (field !== undefined) return { by: "payload", field };
  const [, owner] = member.split(" with the key of ");
  if (owner === undefined) return { by: "user" };
  const { route } = factsInName(owner);
  if (route !== facts.route) return { by: "route", route };
  if (own !== facts.route) return { by: "route", route: own };
  return { by: route.includes("/:id") ? "object" : "user" };
}

/**
 * The two requests of a trial that sends a different request with the key of an unfinished one. Only such a trial has a
 * baseline for each of them alone, because either may get the key. Undefined for any other trial.
 */
export function crossedIn(
  kind: RelatedTrial["kind"],
  { expects = [] }: Pick<TrialEnd, "expects">,
): readonly string[] | undefined {
  const [first, second, both] = expects;
  return kind === "variation" && first?.length === 1 && second?.length === 1 ? both : undefined;
}

/** Parses a request name such as `admin: POST /orders #2 with a new key`, for a request that `requests` does not list. */
export function factsInName(member: string): MemberFacts {
  return {
    route: member.replace(/^.*?(?=\b[A-Z]+ \/)/, "").replace(/ (#\d|with |as the user |for the same ).*/, ""),
    otherField: / with another (.+)$/.exec(member)?.[1],
  };
}

/** Shortens generated request names for display: "as the user of POST /login" becomes "from another user". */
export function plainRequests(words: string): string {
  return plainPlaces(words)
    .replace(/ as the user of \S+ [^\s,]+( #\d+)?/g, " from another user")
    .replace(/ with new key \d+/g, ` ${NEW_KEY}`);
}

/** The suffix for the name of a request that the same user sends with another token, session, or API key. */
export const SECOND_CREDENTIAL = "with a second credential";

export function hasSecondCredential({ sent }: Pick<RelatedTrial, "sent">): boolean {
  return sent.some((member) => member.endsWith(SECOND_CREDENTIAL));
}

export function hasNewKey({ kind, sent }: Pick<RelatedTrial, "kind" | "sent">): boolean {
  return kind === "variation" && sent.some((member) => member.endsWith(NEW_KEY));
}
