/** Identifies the user behind a request's credentials, and obtains a second credential for that user. */

import { valueAt } from "../../../../core/json.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { changed, fieldsOf, headersOf } from "../../../../http/actions/request/exact-request.ts";
import { bodyFields, fieldText } from "../../../../model/client/request-fields.ts";
import { SECOND_CREDENTIAL } from "../../../../model/run/key-use.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { claimsIn } from "../../../../model/text/jwt.ts";
import { keepSecretsOf } from "../../../../service/recorded-secrets.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { isCredentialHeader } from "../../../record/credential-headers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { copyOf, credentialsOf } from "./variants.ts";

export const AFTER_SIGN_IN = "after a second sign-in";

const TOKEN_CHARACTERS_MIN = 12;
const USER_FIELD = /\/(e?mail|user(_?name|_?id)?|login|phone|client_?id)$/i;
const SIGN_IN = /log_?-?in|sign_?-?in|session|token|auth(enticate)?$/i;

/**
 * Identifies the request's user from its token, its sign-in, or a header.
 * Undefined if the recording does not show the user.
 */
export function userOf(request: JourneyRequest, all: readonly JourneyRequest[]): string | undefined {
  const credentials = credentialsOf(request);
  const [claims] = claimsIn(String(credentials));
  const [, basic] = /\bBasic (\S+)/.exec(String(credentials)) ?? [];
  const issuer = issuerOf(request, all);
  const names = [
    valueAt(claims, "/sub") ?? (issuer && userIn(issuer)),
    basic && Buffer.from(basic, "base64").toString().split(":")[0],
    ...credentials.flatMap(([name, value]) =>
      isCredentialHeader(name) && /^x-(?!.*(key|token|secret|auth|sess))/i.test(name) ? value : [],
    ),
  ];
  return names.filter(Boolean).join(" ") || undefined;
}

/**
 * Signs the user in again after the request, and saves that state as the checkpoint `AFTER_SIGN_IN`. Returns the
 * request with the new credential, or undefined if there is no sign-in or it returns the same credential. If the
 * sign-in could not be repeated, it returns the reason.
 */
export async function afterSecondSignIn(route: JourneyRoute): Promise<FixedRequest | string | undefined> {
  const { request, all, requests, plays, checkpoints } = route;
  const known = requests.get(`${request.name} ${SECOND_CREDENTIAL}`);
  if (known !== undefined) return known;
  const issuer = issuerOf(request, all);
  if (issuer === undefined || issuer.answer === "untested") return undefined;
  if (!SIGN_IN.test(issuer.route) && storedUserIn(issuer) === undefined) return undefined;
  if (plays.losesMemory) return "no second sign-in was tried: the service keeps state in memory";
  checkpoints.set(AFTER_SIGN_IN, request.after);
  const member = join(route, issuer);
  const play = await plays.send(sequenceTrial("clean", [member], { story: AFTER_SIGN_IN }), (one) =>
    one.send([member], 0),
  );
  const [outcome] = play.outcomes;
  if (outcome?.kind !== "responded" || play.open.length > 0) return undefined;
  const [old, fresh] = [tokensIn(issuer.response), tokensIn(outcome)];
  const renewed = (text: string): string =>
    [...old].reduce((all, [place, token]) => all.replaceAll(token, () => fresh.get(place) ?? token), text);
  if (credentialsOf(request).every(([, value]) => renewed(value) === value)) return undefined;
  const other = changed(request.request, {
    headers: headersOf(request.request).map(([name, value]) => [name, renewed(value)]),
  });
  keepSecretsOf({ headers: other.headers });
  await plays.keepAs(AFTER_SIGN_IN);
  return copyOf(request, SECOND_CREDENTIAL, other);
}

/** Finds the earlier sign-in request whose response issued this request's credential. */
function issuerOf(request: JourneyRequest, all: readonly JourneyRequest[]): JourneyRequest | undefined {
  const credentials = String(credentialsOf(request));
  const issues = ({ response }: JourneyRequest) =>
    [...tokensIn(response).values()].some((one) => credentials.includes(one));
  return all.slice(0, all.indexOf(request)).findLast((one) => issues(one) && userIn(one) !== undefined);
}

function userIn(one: JourneyRequest): string | undefined {
  return [...fieldsOf(one.request)].find(([pointer]) => USER_FIELD.test(pointer))?.[1] ?? storedUserIn(one);
}

/**
 * A sign-in under any name sends a unique text of a stored row. Unlike a sign-up, it stores no other value that it
 * has sent.
 */
const storedUserIn = onceFor(({ request, before, settled }: JourneyRequest): string | undefined => {
  const sent = [...fieldsOf(request).values()].filter((value) => !isNumeric(value));
  const tables = [...tablesIn(before).values()];
  const [user, ...others] = sent.filter((value) =>
    tables.some(
      ({ rows, unique = [] }) =>
        rows.has(value) || unique.some((column) => [...rows.values()].some((row) => row[column] === value)),
    ),
  );
  const stored = changedRows(before, settled).flatMap((row) => (row.before ? [] : Object.values(row.after ?? {})));
  const hasProof = sent.length > 1 && sent.every((value) => value === user || !stored.includes(value));
  return hasProof && others.length === 0 ? user : undefined;
});

/** Whether the request has a credential that the service has issued, or one that the test also sends to another route. */
export function isOfUser(request: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  const own = String(credentialsOf(request));
  const shares = (one: JourneyRequest): boolean => one.route !== request.route && String(credentialsOf(one)) === own;
  return own !== "" && (all.some(shares) || issuerOf(request, all) !== undefined);
}

/** Collects the values in a response that are long enough to be tokens, keyed by cookie name or JSON pointer. */
function tokensIn({ headers, body }: Responded): ReadonlyMap<string, string> {
  const fields = bodyFields(body.text, "");
  const cookies = [...(headers["set-cookie"] ?? "").matchAll(/(?:^|[,\n]\s*)([\w.-]+)=([^;,\s]+)/g)];
  const all = [
    ...cookies.map(([, name = "", value = ""]) => [name, value] as const),
    ...[...fields.keys()].map((pointer) => [pointer, fieldText(fields, pointer) ?? ""] as const),
  ];
  return new Map(all.filter(([, value]) => value.length >= TOKEN_CHARACTERS_MIN));
}
