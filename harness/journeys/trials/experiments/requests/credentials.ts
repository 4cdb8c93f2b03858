/** Identifies the user behind a request's credentials, as far as the recording shows it. */

import { valueAt } from "../../../../core/json.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { claimsIn } from "../../../../model/text/jwt.ts";
import { isCodeField, isSecretOrCardField } from "../../../../model/text/secret-names.ts";
import { type Checkpoint, changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { isCredentialHeader } from "../../../record/credential-headers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { basicNameOf, issuesOf } from "./issuers.ts";
import { credentialsOf } from "./variants.ts";

type Recording = readonly JourneyRequest[];

/**
 * Identifies the request's user from its token, its sign-in or sign-up, or a header.
 * Undefined if the recording does not show the user.
 */
export function userOf(request: JourneyRequest, all: Recording): string | undefined {
  const credentials = credentialsOf(request);
  const issues = issuesOf(request, all);
  const basic = basicNameOf(request);
  const names = [
    subjectIn(String(credentials)) ??
      issues.map(({ issuer }) => storedUserIn(issuer) ?? newUserIn(issuer)).find(Boolean),
    // Some services take an API key in place of the name.
    !issues.some(({ tokens }) => tokens.some(({ value }) => value === basic)) && basic,
    ...credentials.flatMap(([name, value]) =>
      isCredentialHeader(name) && /^x-(?!.*(key|token|secret|auth|sess))/i.test(name) ? value : [],
    ),
  ];
  return names.filter(Boolean).join(" ") || undefined;
}

/** Whether two requests have one user. Undefined if the recording does not show it. */
export function areOfOneUser(one: JourneyRequest, other: JourneyRequest, all: Recording, theirAll = all) {
  const [ours, theirs] = [userOf(one, all), userOf(other, theirAll)];
  if (ours && theirs) return ours === theirs;
  const [first, second] = [issuesOf(one, all)[0]?.issuer, issuesOf(other, theirAll)[0]?.issuer];
  if (first === undefined || first.route !== second?.route) return undefined;
  // Two strangers who have told one route nothing in common about themselves are two users.
  const [told, toldToo] = [introductionOf(first), introductionOf(second)];
  return told.length > 0 && toldToo.length > 0 && !told.some((text) => toldToo.includes(text)) ? false : undefined;
}

/** Whether the request has a credential that the service has issued, or one that the test also sends to another route. */
export function isOfUser(request: JourneyRequest, all: Recording): boolean {
  const own = String(credentialsOf(request));
  const shares = (one: JourneyRequest): boolean => one.route !== request.route && String(credentialsOf(one)) === own;
  return own !== "" && (all.some(shares) || issuesOf(request, all).length > 0);
}

/** The subject of the first JSON Web Token in the text. */
export function subjectIn(text: string): unknown {
  return valueAt(claimsIn(text)[0], "/sub");
}

/**
 * A sign-in under any name sends a unique text of a stored row. Unlike a sign-up, it stores no other value that it
 * has sent.
 */
export const storedUserIn = onceFor(({ request, before, settled }: JourneyRequest): string | undefined => {
  const sent = [...fieldsOf(request).values()].filter((value) => !isNumeric(value));
  const [user, ...others] = sent.filter((value) => namesRow(before, value));
  const stored = changedRows(before, settled).flatMap((row) => (row.before ? [] : Object.values(row.after ?? {})));
  const hasProof = sent.length > 1 && sent.every((value) => value === user || !stored.includes(value));
  return hasProof && others.length === 0 ? user : undefined;
});

/** A sign-up under any name sends one text that becomes a unique text of a new row. */
const newUserIn = onceFor((one: JourneyRequest): string | undefined => {
  const [user, ...others] = introductionOf(one).filter((text) => namesRow(one.settled, text));
  return user === undefined || others.length > 0 || namesRow(one.before, user) ? undefined : user;
});

/** The texts that a request without credentials sends, except secrets. One user may have many secrets. */
function introductionOf(one: JourneyRequest): readonly string[] {
  if (credentialsOf(one).length > 0) return [];
  return [...fieldsOf(one.request)].flatMap(([pointer, value]) => {
    const name = pointer.replace(/.*\//, "");
    return isSecretOrCardField(name) || isCodeField(name) || isNumeric(value) ? [] : value;
  });
}

function namesRow(checkpoint: Checkpoint, text: string): boolean {
  return [...tablesIn(checkpoint).values()].some(
    ({ rows, unique = [] }) =>
      rows.has(text) || unique.some((column) => [...rows.values()].some((row) => row[column] === text)),
  );
}
