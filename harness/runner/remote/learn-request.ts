/** Finds by experiment what the flags of `--url` leave out: the fields of the outcome, and how the list shows an object. */

import { parseJson } from "../../core/json.ts";
import { leavesOf } from "../../core/leaves.ts";
import type { Target } from "../../model/target/target.ts";
import type { PagedList } from "../../probes/list/paged-list.ts";
import { firstCallerOf, isSuccess, type Sent, sendPatiently } from "../calibration/plain-request.ts";
import { checkResponse } from "../calibration/plain-response.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { type Lesson, learnList, type Send } from "./learn-list.ts";
import { DECISIVE, ENDPOINT, outcomeCandidates, withField, withOperation } from "./request-fields.ts";

type Scalar = string | number | boolean;

/** `isRun`: a load and a bench need no outcome. */
export async function learnRequest(stage: Stage, opened: PagedList | undefined, isRun: boolean): Promise<Lesson> {
  const { target } = stage;
  const list = target.remote?.list === undefined ? undefined : opened;
  const findsOutcome = isRun && target.remote?.findsOutcome && outcomeCandidates(target).length > 0;
  if (!findsOutcome && list === undefined) return { target, notes: [] };
  const successes: Sent[] = [];
  const send: Send = async (changed, operation) => {
    const builder = new AttemptBuilder({ ...stage, target: changed }, "experiment");
    const sent = await sendPatiently(stage, builder, { operation, endpoint: ENDPOINT, caller: firstCallerOf(stage) });
    if (isSuccess(stage, sent)) successes.push(sent);
    return sent;
  };
  const sendPlain = async (name: string): Promise<Sent> => {
    const first = await send(target, name);
    // The first request may reach a service that is still starting.
    const sent = isSuccess(stage, first) ? first : await send(target, `${name}-again`);
    await checkResponse(stage, "a plain request", sent, ENDPOINT);
    return sent;
  };
  const plain = await sendPlain("plain");
  const found = findsOutcome ? await withOutcome(stage, send, plain) : target;
  const lesson = list
    ? await learnList(
        { stage: { ...stage, target: found }, list, send },
        plain,
        successes[1] ?? (await sendPlain("second")),
      )
    : { target: found, notes: [] };
  const fields = findsOutcome ? Object.keys(lesson.target.file.operations[ENDPOINT]?.outcome ?? {}) : [];
  const note = `found --outcome ${fields.join(",")} by experiment`;
  return { ...lesson, notes: [...lesson.notes, ...(fields.length > 0 ? [note] : [])] };
}

/** A field that the service ignores need not be in its fingerprint, so naming it would raise a false alarm. */
async function withOutcome(stage: Stage, send: Send, plain: Sent): Promise<Target> {
  const outcome: Record<string, Scalar> = {};
  let accepted = stage.target;
  for (const field of outcomeCandidates(stage.target)) {
    const { pointer, value } = field;
    // A run also changes all fields at once, so each is tried together with those before it.
    const changed = withField(accepted, field);
    const sent = await send(changed, pointer);
    if (!isSuccess(stage, sent)) continue;
    const isShown = timesIn(sent, value) > timesIn(plain, value);
    if (!isShown && !DECISIVE.test(pointer) && isSuccess(stage, await send(accepted, pointer))) continue;
    outcome[pointer] = value as Scalar;
    accepted = changed;
  }
  return withOperation(stage.target, { outcome });
}

/** Ids count up, and could equal a small number by chance. */
function timesIn({ outcome }: Sent, wanted: unknown): number {
  const leaves = outcome.kind === "responded" ? leavesOf(parseJson(outcome.body.text)) : [];
  return leaves.filter(({ pointer, value }) => !/id$/i.test(pointer) && String(value) === String(wanted)).length;
}
