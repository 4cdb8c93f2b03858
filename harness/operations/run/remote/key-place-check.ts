/**
 * Stops a run early if the service treats two requests with different keys as the same operation. No scenario could
 * then test a key.
 */

import { randomUUID } from "node:crypto";
import { Failure } from "../../../core/fail.ts";
import { leavesOf } from "../../../core/leaves.ts";
import { valuesIn } from "../../../model/run/response-values.ts";
import type { Headers } from "../../../model/target/operation.ts";
import type { Target } from "../../../model/target/target.ts";
import { isSecretField, isSecretHeader } from "../../../model/text/secret-names.ts";
import { ID_NAME } from "../../probes/list/page.ts";
import { isSuccess, type Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import type { Send } from "./experiment.ts";
import type { FirstRequests } from "./first-repeat.ts";
import { bodyOf, withField } from "./request-fields.ts";

const UUID = /[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}/i;
/** The most UUIDs to try as the real key, in each part of the request. Each try costs a request. */
const CANDIDATES_MAX = 3;

type Candidate = readonly [place: string, changed: Target, headers?: Headers];

export const FIXED_VALUE_ADVICE =
  "If a value of the request is its key, write ${key} in its place. If a value must be unique, such as a reference, write ${operation}. If the request uses up an object, such as a quote, create one for each request with `setup` in a target file";

/**
 * Throws a `not-ready` failure with advice if requests with different keys get the same object. Resolves to that advice
 * if the list of `--effects` may still tell the requests apart.
 */
export async function checkKeyPlace(
  stage: Stage,
  send: Send,
  { plain, repeat, other }: FirstRequests,
): Promise<string | undefined> {
  const { target } = stage;
  const [first, again] = [valuesOf(plain), valuesOf(repeat)];
  const steady = [...first].filter(([field, value]) => again.get(field) === value);
  const isReplay = (sent: Sent): boolean => {
    const values = valuesOf(sent);
    return steady.every(([field, value]) => values.get(field) === value);
  };
  const { path, body } = plain.attempt.request;
  const words = new Set(`${path} ${body}`.match(/[\w-]+/g));
  const hasOwnId = steady.some(([field, value]) => ID_NAME.test(field) && !words.has(value));
  if (!hasOwnId || !isReplay(other) || headOf(target, other) !== headOf(target, repeat)) return undefined;
  const found = `${target.file.name}: two requests with different keys got the same object`;
  // Only an identical response to the retry proves a replay. Otherwise the service may have executed all three
  // requests.
  const isExact = steady.length === first.size;
  for (const [place, changed, headers] of candidatesIn(target)) {
    const sent = await send(changed, `key-in-${place}`, { headers });
    const values = valuesOf(sent);
    const isNew = steady.some(
      ([field, value]) => ID_NAME.test(field) && !words.has(value) && (values.get(field) ?? value) !== value,
    );
    if (isSuccess(stage, sent) && isNew)
      throw new Failure(
        "not-ready",
        `${found}, and another UUID in ${place} got a new one. If that is the key, write \${key} in place of that UUID`,
      );
  }
  if (!isExact) return undefined;
  const advice = `${found}. ${FIXED_VALUE_ADVICE}`;
  // Do not stop a run with `--effects`. Its list shows each request's effect, and its `${operation}` value makes each
  // body unique.
  if (target.remote?.list === undefined) throw new Failure("not-ready", advice);
  return advice;
}

function valuesOf({ outcome }: Sent): ReadonlyMap<string, string> {
  return outcome.kind === "responded" ? valuesIn(outcome.body) : new Map();
}

/** Joins the status and the headers that can distinguish a replay from a new operation. */
function headOf({ contract }: Target, { outcome }: Sent): string {
  const names = ["location", contract.replay.marker?.header.toLowerCase() ?? ""];
  return outcome.kind === "responded" ? [outcome.status, ...names.map((name) => outcome.headers[name])].join() : "";
}

/**
 * Returns a request for each UUID of the given one, with that UUID replaced. A random UUID cannot refer to an
 * existing object.
 */
function candidatesIn(target: Target): readonly Candidate[] {
  return [inBody, inHeaders].flatMap((find) => find(target).slice(0, CANDIDATES_MAX));
}

function inBody(target: Target): readonly Candidate[] {
  return leavesOf(bodyOf(target))
    .filter(({ value }) => UUID.test(String(value)))
    .map(({ pointer, value }) => [pointer, withField(target, { pointer, value: withNewUuid(String(value)) })]);
}

/** Leaves out credentials, because a wrong one may lock the account. */
function inHeaders(target: Target): readonly Candidate[] {
  return Object.values(target.file.callers)
    .flatMap(({ headers }) => Object.entries(headers))
    .filter(([name, value]) => UUID.test(value) && !isCredential(name))
    .map(([name, value]) => [`the header ${name}`, target, { [name]: withNewUuid(value) }]);
}

/** The word "key" alone, as in `X-Dedup-Key`, does not make a header a credential. */
function isCredential(name: string): boolean {
  return isSecretField(name) || isSecretHeader(name.replace(/key/i, ""));
}

function withNewUuid(text: string): string {
  return text.replace(UUID, (old) => (old.includes("-") ? randomUUID() : randomUUID().replaceAll("-", "")));
}
