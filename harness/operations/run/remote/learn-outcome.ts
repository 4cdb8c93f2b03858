/**
 * Finds the fields of the body, and the parameter of the query, that matter to the service at `--url`. It need not
 * fingerprint one that it ignores, so testing that would raise a false alarm.
 */

import { parseJson, valueAt } from "../../../core/json.ts";
import { type Leaf, leavesOf } from "../../../core/leaves.ts";
import { withQuery } from "../../../model/target/other-query.ts";
import type { Target } from "../../../model/target/target.ts";
import { DECISIVE } from "../../../model/text/amounts.ts";
import { mayNameId } from "../../../model/text/ids.ts";
import { isSuccess, type Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import type { Lesson, Send } from "./experiment.ts";
import {
  bodyOf,
  MARKER,
  operationOf,
  outcomeCandidates,
  queryCandidates,
  withField,
  withOperation,
} from "./request-fields.ts";

type Scalar = string | number | boolean;

interface Change extends Leaf {
  /** The name of the operation that tries the change. */
  readonly name: string;
  readonly before: Target;
  readonly after: Target;
}

export async function withOutcome(stage: Stage, send: Send, plain: Sent): Promise<Target> {
  const outcome: Record<string, Scalar> = {};
  let before = stage.target;
  for (const field of outcomeCandidates(stage.target)) {
    // Change this field together with the fields accepted so far, because a scenario later changes them all at once.
    const after = withField(before, field);
    if (!(await matters(stage, send, plain, { ...field, name: field.pointer, before, after }))) continue;
    outcome[field.pointer] = field.value as Scalar;
    before = after;
  }
  return withOperation(stage.target, { outcome });
}

/**
 * If no response has shown a field to matter, takes the fields that hold the marker: the list has shown that each value
 * makes its own object. A field that only this run adds does not count, because the user's clients do not send it.
 */
export function withMarkedOutcome(given: Target, listed: Target): Target {
  if (Object.keys(operationOf(listed).outcome).length > 0) return listed;
  const marked = leavesOf(bodyOf(listed)).filter(({ value }) => String(value).includes(MARKER));
  const outcome = marked.map(({ pointer }) => pointer).filter((one) => valueAt(bodyOf(given), one) !== undefined);
  return withOperation(listed, { outcome });
}

/** Takes only the first parameter that matters. If several changed, a service that compares one of them would pass. */
export async function withOtherQuery(stage: Stage, before: Target, send: Send, plain: Sent): Promise<Lesson> {
  const { request } = operationOf(before);
  for (const { query, ...field } of queryCandidates(before)) {
    const after = withOperation(before, { request: { ...request, path: withQuery(request.path, query) } });
    if (await matters(stage, send, plain, { ...field, name: `query${field.pointer}`, before, after }))
      return { target: withOperation(before, { query }), notes: [`found --other-query ${query} by experiment`] };
  }
  return { target: before, notes: [] };
}

/** An accepted change matters if the response shows it, if its name is decisive, or if the key refuses the old value. */
async function matters(stage: Stage, send: Send, plain: Sent, change: Change): Promise<boolean> {
  const { pointer, value, name, before, after } = change;
  const sent = await send(after, name);
  if (!isSuccess(stage, sent)) return false;
  const isShown = timesIn(sent, value) > timesIn(plain, value);
  return isShown || DECISIVE.test(pointer) || !isSuccess(stage, await send(before, name));
}

/** Counts a value in the response, and a text also inside a longer one. Skips ids, because a sequential id could equal a small number by chance. */
function timesIn({ outcome }: Sent, wanted: unknown): number {
  const leaves = outcome.kind === "responded" ? leavesOf(parseJson(outcome.body.outline ?? outcome.body.text)) : [];
  const isText = typeof wanted === "string" && /\p{L}/u.test(wanted);
  const shows = (value: string): boolean => (isText ? value.includes(wanted) : value === String(wanted));
  return leaves.filter(({ pointer, value }) => !mayNameId(pointer) && shows(String(value))).length;
}
