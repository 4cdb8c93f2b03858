/** Finds the credentials that the service has issued: one response returns the value, and a later request sends it. */

import { onceFor } from "../../../../core/once-for.ts";
import { replyOf } from "../../../../http/actions/action.ts";
import { type Offer, offersIn } from "../../../../http/actions/offers.ts";
import { changed, fieldsOf, headersOf } from "../../../../http/actions/request/exact-request.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { isSecretParameter, isTokenField } from "../../../../model/text/secret-names.ts";
import { type Rename, renamedRequest, renaming, textOf } from "../../../play/service/renaming.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { credentialsOf } from "./variants.ts";

export interface Issue {
  readonly issuer: JourneyRequest;
  /** The values of the issuer's response that the later request sends. */
  readonly tokens: readonly Offer[];
  /** Whether the later request sends them in its query or body, and not in a header. */
  readonly isInField: boolean;
}

/** A shorter value may be a part of a header by chance, so it must be all that the header or cookie says. */
const PART_CHARACTERS_MIN = 12;
const WHOLE_CHARACTERS_MIN = 4;
const BASIC = /(?<=^Basic )\S+/;

const offersOf = onceFor(({ response }: JourneyRequest) => offersIn(replyOf(response)));

/** Lists the earlier requests that have issued a value in this request's credentials. The latest comes first. */
export function issuesOf(request: JourneyRequest, all: readonly JourneyRequest[]): readonly Issue[] {
  const headers = credentialsOf(request).map(([, value]) => value.replace(BASIC, fromBase64));
  const wholes = headers.flatMap((value) => value.split(/[;:]/)).map((part) => part.split(/[\s=]/).at(-1));
  const isInHeader = (value: string): boolean =>
    value.length >= PART_CHARACTERS_MIN
      ? headers.some((header) => header.includes(value))
      : value.length >= WHOLE_CHARACTERS_MIN && wholes.includes(value);
  const fields = [...fieldsOf(request.request)].flatMap(([pointer, value]) =>
    value !== request.key && (isTokenField(pointer) || isSecretParameter(pointer.replace(/.*\//, ""))) ? value : [],
  );
  const isInField = (value: string): boolean => value.length >= PART_CHARACTERS_MIN && fields.includes(value);
  const earlier = all.slice(0, all.indexOf(request)).toReversed();
  const issues = (isSent: (value: string) => boolean, place: Pick<Issue, "isInField">) =>
    earlier.flatMap((issuer) => {
      // A response that repeats a value of its own request has not issued that value.
      const tokens = offersOf(issuer).filter(({ value }) => isSent(value) && !textOf(issuer.request).includes(value));
      return tokens.length > 0 ? { issuer, tokens, ...place } : [];
    });
  if (headers.length > 0) return issues(isInHeader, { isInField: false });
  return fields.length > 0 ? issues(isInField, { isInField: true }) : [];
}

/** Copies the request with other values in place of the issued ones. */
export function withTokens(one: JourneyRequest, { tokens, isInField }: Issue, values: readonly string[]): HttpRequest {
  const rename: Rename = renaming(tokens.map(({ value }, at) => [value, values[at] ?? value]));
  if (isInField) return renamedRequest(one.request, rename);
  const names = credentialsOf(one).map(([name]) => name);
  const renamed = (value: string): string =>
    BASIC.test(value)
      ? value.replace(BASIC, (text) => Buffer.from(rename(fromBase64(text))).toString("base64"))
      : rename(value);
  return changed(one.request, {
    headers: headersOf(one.request).map(([name, value]) => [name, names.includes(name) ? renamed(value) : value]),
  });
}

/** The user's name in the request's `Basic` credentials. */
export function basicNameOf(request: JourneyRequest): string | undefined {
  const [text] = credentialsOf(request).flatMap(([, value]) => BASIC.exec(value) ?? []);
  return text && fromBase64(text).split(":")[0];
}

function fromBase64(text: string): string {
  return Buffer.from(text, "base64").toString();
}
