/**
 * Turns a recorded request into a candidate operation. Finds its idempotency key, and the field that must be unique in
 * each operation.
 */
import { randomUUID } from "node:crypto";
import { isId } from "../../http/actions/origins.ts";
import { lineOf, nameOf } from "../../http/actions/request/routes.ts";
import { slotName, withSlots } from "../../http/actions/slots.ts";
import { isKeyHeader, isRequestId, type KeyPlace } from "../../http/samples/key-place.ts";
import { type Candidate, leavesIn, type Sample } from "../../http/samples/sample.ts";
import type { Player } from "../../journeys/recordings/linking/player.ts";
import type { Step } from "../../journeys/recordings/linking/step.ts";
import { marksOf, withTexts } from "../../journeys/recordings/linking/unique-values.ts";
import { AMOUNT } from "../../model/text/amounts.ts";
import { givenCandidate, withoutKey } from "../../operations/detect/given-request.ts";
import { hasIssuedKey, placeBesideIssuedKey } from "../proposal/issued-key.ts";
import { isRepeatable, type Role } from "./roles.ts";

/** The amounts to try. There are several, because a service may have a minimum. */
const SMALL_AMOUNTS = [1, 100, 1000];

/** `recorded` is the original request, which names the operation. `place` is the key location that the user gave. */
export function candidateOf(recorded: Sample, written: Sample, place: KeyPlace | null): Candidate {
  const ids = Object.keys(written.headers).flatMap((name) =>
    isRequestId(name) ? [[name, randomUUID()] as const] : [],
  );
  const sample = { ...written, headers: { ...written.headers, ...Object.fromEntries(ids) } };
  // Default to a JSON content type for the key search. It reads only headers and fields, and the real body may be any
  // text.
  const plain = { ...sample, headers: { "content-type": "application/json", ...sample.headers } };
  const isIssued = hasIssuedKey(sample);
  const { key: found, isKeyAssumed } =
    isIssued && place === null
      ? { key: placeBesideIssuedKey(sample), isKeyAssumed: true }
      : givenCandidate({ ...plain, body: sample.body.startsWith("{") ? sample.body : "" }, place);
  const key = "header" in found && place === null ? { ...found, header: capitalized(found.header) } : found;
  const keyHeader = "header" in key ? key.header.toLowerCase() : "";
  const headers = Object.entries(sample.headers).filter(
    ([name, value]) => name !== keyHeader && (!isKeyHeader(name) || (isIssued && !value.includes("${key}"))),
  );
  return {
    line: lineOf(recorded),
    name: nameOf(recorded),
    key,
    isKeyAssumed: isKeyAssumed ?? false,
    isGuess: isKeyAssumed ?? false,
    isReplayed: true,
    samples: [withoutKey(withOneKey({ ...sample, headers: Object.fromEntries(headers) }, key), key)],
    success: 201,
  };
}

/**
 * Makes unique values fresh for each operation. A client-chosen id that the service accepts only once may be the key.
 * Other unique values get `${operation}`.
 * - `mayBeKey`: no other operation has a key. This matters because a file has one key location.
 * - `isSetup`: the caller's `setup` also sends this request, and needs the recorded values. The result is then null if
 *   no other values work.
 */
export async function withNewValues(
  candidate: Candidate,
  step: Step,
  { role, mayBeKey, isSetup }: { readonly role: Role; readonly mayBeKey: boolean; readonly isSetup: boolean },
  player: Player,
): Promise<Candidate | null> {
  const [sample] = candidate.samples;
  const [field, second] = leavesIn(sample.body).filter(({ value }) => role.unique.includes(String(value)));
  if (
    field !== undefined &&
    mayBeKey &&
    candidate.isKeyAssumed &&
    second === undefined &&
    isId(slotName(field.pointer))
  ) {
    const key = { body: field.pointer };
    if (await isRepeatable(step, marksOf(step.request, role.unique, "${key}"), player)) return { ...candidate, key };
  }
  const marks = marksOf(step.request, role.unique, "${operation}");
  const marked = withTexts(sample, marks);
  if (isSetup) return (await isRepeatable(step, marks, player)) ? { ...candidate, samples: [marked] } : null;
  return field === undefined ? candidate : { ...candidate, samples: [marked, sample] };
}

/**
 * Tries small amounts first, because a run sends hundreds of requests. Without funds the service would refuse a
 * duplicate, and so hide it.
 */
export function withSmallAmounts(candidate: Candidate): Candidate {
  const [sample] = candidate.samples;
  const withAmount = (amount: number): Sample =>
    withSlots(sample, ({ kind, name, value }) =>
      kind === "field" && AMOUNT.test(name) && Number(value) > amount ? String(amount) : undefined,
    );
  const [first, ...others] = SMALL_AMOUNTS.map(withAmount).filter(({ body }) => body !== sample.body);
  return first === undefined ? candidate : { ...candidate, samples: [first, ...others, ...candidate.samples] };
}

/**
 * Removes `${key}` from the body, because a request may have its key in both a header and a field. If the key is in a
 * header, the field gets `${operation}`, which also stays the same in a retry.
 */
function withOneKey(sample: Sample, key: KeyPlace): Sample {
  const text = "header" in key ? "${operation}" : randomUUID();
  return { ...sample, body: sample.body.replaceAll("${key}", () => text) };
}

function capitalized(header: string): string {
  return header.replaceAll(/\b[a-z]/g, (letter) => letter.toUpperCase());
}
