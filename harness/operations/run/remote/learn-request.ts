/** Finds by experiment what the flags of `--url` leave out: the fields of the outcome, the form of a replay, and how the list shows an object. */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import type { Headers } from "../../../model/target/operation.ts";
import { outcomePointers } from "../../../model/target/payload.ts";
import { saysInProgress } from "../../../model/target/retry-signal.ts";
import type { PagedList } from "../../probes/list/paged-list.ts";
import { learnRefusals } from "../calibration/learn-refusals.ts";
import { firstCallerOf, isSuccess, type Sent, sendPatiently } from "../calibration/plain-request.ts";
import { checkResponse } from "../calibration/plain-response.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import type { Lesson, Send } from "./experiment.ts";
import { isReplayEqual, replayNotes, STORED_WITHIN_MS, withAlreadyDone, withTraceIds } from "./first-repeat.ts";
import { checkKeyPlace } from "./key-place-check.ts";
import { checkWithoutKey } from "./keyless-check.ts";
import { withInvalid } from "./learn-invalid.ts";
import { learnList } from "./learn-list.ts";
import { withMarkedOutcome, withOtherQuery, withOutcome } from "./learn-outcome.ts";
import { redirectedTarget } from "./redirect.ts";
import { ENDPOINT, emptied, operationOf, outcomeCandidates, withField } from "./request-fields.ts";

/** With the name by which it can be sent again. */
type Named = Sent & { readonly name: string };

/** A smaller cap needs all its requests for the race. */
const REPEATS_FROM_OBJECTS = 20;
const REDIRECTS_MAX = 3;

/** Only scenarios send an invalid body or another query, so a load test looks for neither. */
export async function learnRequest(given: Stage, list: PagedList | undefined, hasScenarios: boolean): Promise<Lesson> {
  const { remote } = given.target;
  if (!remote?.isDirect) return { target: given.target, notes: [] };
  const send = senderOf(given);
  const { stage, plain } = await firstSuccess(given, send);
  const repeats = (remote.objectsMax ?? Infinity) >= REPEATS_FROM_OBJECTS;
  const other = repeats || list ? await checked(stage, send, "second", await send(stage.target, "second")) : plain;
  const sendAgain = ({ name }: Named): Promise<Sent> => senderOf(stage, true)(stage.target, name);
  // The list must show one row for the first request, even if the service executes a repeat. So the second one is repeated.
  const repeat = repeats ? await sendAgain(other) : undefined;
  if (repeat) await learnRefusals(stage, [plain, other], idleSenders(stage, other, repeat));
  const first = repeat && {
    plain: other,
    repeat: { ...repeat, outcome: stage.refusals.marked(repeat.outcome) },
    other: plain,
  };
  const keyAdvice = first && (await checkKeyPlace(stage, send, first));
  const findsOutcome = remote.findsOutcome && outcomeCandidates(stage.target).length > 0;
  const found = findsOutcome ? await withOutcome(stage, send, plain) : stage.target;
  const listed = list
    ? await learnList({ stage: { ...stage, target: found }, list, send }, plain, other).catch((cause: unknown) => {
        if (keyAdvice === undefined || !(cause instanceof Failure) || stage.signal.aborted) throw cause;
        throw new Failure("not-ready", `${keyAdvice}. That may also explain this: ${cause.message}`, { cause });
      })
    : { target: found, notes: [] };
  const marked = list && remote.findsOutcome && hasScenarios ? withMarkedOutcome(found, listed.target) : listed.target;
  const fields = remote.findsOutcome ? outcomePointers(operationOf(marked)) : [];
  const queried = hasScenarios ? await withOtherQuery(stage, marked, send, plain) : { target: marked, notes: [] };
  const ofFields = fields.length > 0 ? [`found --outcome ${fields.join(",")} by experiment`] : [];
  const notes = [...listed.notes, ...ofFields, ...queried.notes];
  const requestMs = Math.ceil(Math.min(plain.tookMs, other.tookMs));
  const tested = hasScenarios ? await withInvalid(stage, queried.target, senderOf(stage, true)) : queried.target;
  if (first === undefined) return { target: { ...tested, requestMs }, notes };
  const done = await withAlreadyDone(tested, first, async () => {
    await sleep(STORED_WITHIN_MS, undefined, { signal: stage.signal });
    return sendAgain(plain);
  });
  const { target, notes: ofTraces } = withTraceIds(done.target, first, list?.firstRow);
  return {
    target: { ...target, requestMs, hasEqualReplays: isReplayEqual(target, first) },
    notes: [...replayNotes(first), ...notes, ...done.notes, ...ofTraces],
  };
}

function idleSenders(stage: Stage, done: Named, repeat: Sent) {
  const [field] = outcomeCandidates(stage.target);
  const send = senderOf(stage, true);
  return {
    invalid: field && (() => send(withField(stage.target, emptied(field)), "invalid")),
    mismatch: field && (() => send(withField(stage.target, field), done.name)),
    repeat: async () => repeat,
  };
}

/** `isOnce`: it does not send the request again after a conflict. Each try costs a part of the cap. */
function senderOf(stage: Stage, isOnce = false): Send {
  return (target, operation, { headers, caller = firstCallerOf(stage), ...keyless } = {}) => {
    const sessions = headers ? withHeaders(stage.sessions, headers) : stage.sessions;
    const builder = new AttemptBuilder({ ...stage, target, sessions }, "experiment");
    const isFinal = ({ outcome }: Sent) => isOnce || outcome.kind !== "responded" || !saysInProgress(outcome);
    return sendPatiently(stage, builder, { operation, endpoint: ENDPOINT, caller, ...keyless }, isFinal);
  };
}

/** Replaces some headers of the user, which take precedence over those of the operation. */
function withHeaders(sessions: Stage["sessions"], headers: Headers) {
  return {
    version: sessions.version,
    setups: sessions.setups,
    headersOf: (caller: string) => ({ ...sessions.headersOf(caller), ...headers }),
    valuesOf: sessions.valuesOf.bind(sessions),
    tokenFor: sessions.tokenFor.bind(sessions),
  };
}

/** With the stage whose request needs no redirect. */
async function firstSuccess(stage: Stage, send: Send, redirects = 0): Promise<{ stage: Stage; plain: Named }> {
  const name = `plain${redirects || ""}`;
  const sent = await send(stage.target, name);
  const target = redirects < REDIRECTS_MAX ? redirectedTarget(stage, sent) : undefined;
  if (target) return firstSuccess({ ...stage, target }, send, redirects + 1);
  return { stage, plain: await checked(stage, send, name, sent) };
}

/** The first request may reach a service that is still starting, so a failure gets a second try. */
async function checked(stage: Stage, send: Send, name: string, first: Sent): Promise<Named> {
  if (isSuccess(stage, first)) return { ...first, name };
  const sent = await send(stage.target, `${name}-again`);
  if (name !== "second") await checkWithoutKey(stage, senderOf(stage, true), sent);
  await checkResponse(stage, "a plain request", sent, ENDPOINT);
  return { ...sent, name: `${name}-again` };
}
