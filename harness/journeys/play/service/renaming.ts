/** Replaces tokens and ids in requests and responses. */
import { bodyTextOf, changed, headersOf } from "../../../http/actions/request/exact-request.ts";
import type { HttpRequest, Outcome } from "../../../model/target/operation.ts";
import { keepSecretsOf } from "../../../service/recorded-secrets.ts";

export type Rename = (text: string) => string;

export function renaming(pairs: readonly (readonly [from: string, to: string])[]): Rename {
  const names = new Map(pairs);
  const longestFirst = [...names.keys()].sort((one, other) => other.length - one.length);
  const pattern = new RegExp(longestFirst.map((one) => one.replaceAll(/\W/g, "\\$&")).join("|"), "g");
  return (text) => text.replace(pattern, (value) => names.get(value) ?? value);
}

/** Replaces the tokens and ids in a request. Returns the same object if nothing changes. */
export function renamedRequest(request: HttpRequest, rename: Rename): HttpRequest {
  if (rename(textOf(request)) === textOf(request)) return request;
  const text = bodyTextOf(request);
  const copy = changed(request, {
    path: rename(request.path),
    headers: headersOf(request).map(([name, value]) => [name, rename(value)]),
    ...(rename(text) !== text && { body: Buffer.from(rename(text)) }),
  });
  keepSecretsOf({ url: copy.path, headers: copy.headers, body: bodyTextOf(copy) });
  return copy;
}

export function renamedOutcome(outcome: Outcome, rename: Rename): Outcome {
  if (outcome.kind !== "responded") return outcome;
  const headers = Object.fromEntries(Object.entries(outcome.headers).map(([name, value]) => [name, rename(value)]));
  return { ...outcome, headers, body: { ...outcome.body, text: rename(outcome.body.text) } };
}

export function textOf(request: HttpRequest): string {
  return `${request.path} ${Object.values(request.headers)} ${bodyTextOf(request)}`;
}
