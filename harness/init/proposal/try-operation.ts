/** Tries one operation against the service, and proposes its lines of the target file. */
import { Failure } from "../../core/fail.ts";
import { withValue } from "../../core/payload-text.ts";
import type { Candidate, Sample } from "../../http/samples/sample.ts";
import type { Traffic } from "../../http/traffic.ts";
import { type Exchange, refusalOf } from "../../operations/detect/client.ts";
import { RESOURCE_REQUESTS } from "../../operations/detect/ground-truth/resource-ledger.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { Identity } from "../../operations/detect/identity.ts";
import type { Observation } from "../../operations/detect/promises/observation.ts";
import {
  OBSERVING_REQUESTS_MAX,
  OPTIONAL_REQUESTS_MAX,
  observe,
  PlainRequestFailed,
} from "../../operations/detect/promises/observe.ts";
import { ofReplay } from "../../operations/detect/promises/retries.ts";
import { keylessRequestsAtMost } from "../keyless/try-keyless.ts";
import { acceptedDraft, type Draft, KEY_FORMS_MAX, keyFormsAt } from "./draft.ts";
import { invalidOf, outcomeOf, plainFields, REQUESTS_PER_FIELD } from "./fields.ts";
import { JOB_REQUESTS_MAX, jobOf } from "./job.ts";
import { keyNeedOf, NEED_REQUESTS, needlessByMethod } from "./key-need.ts";
import { KEY_SEARCH_REQUESTS, withKeyFound } from "./key-search.ts";
import { NoKeySeen } from "./left-out.ts";
import { findReference, REQUESTS_PER_SPOT } from "./reference.ts";
import { keysInMemory } from "./replicas.ts";
import { RETRY_REQUESTS } from "./retry-evidence.ts";
import { withSecondOperation } from "./second-operation.ts";
import { VALUE_TRIES_MAX } from "./setup-values.ts";
import { spotsIn } from "./spots.ts";
import type { Explored, TriedOperation } from "./tried-operation.ts";
import { USED_UP_TRIES_MAX, withoutUsedUp, withWorkingNumber } from "./used-up.ts";
import { USUAL_WRITES_REQUESTS, type UsualWrites, usualWrites } from "./usual-writes.ts";

const KNOWN_BY_PAYLOAD = "it knows a repeat by its payload or its data, and not by a key, so no other payload is sent";
const NO_BODY =
  "it has no body, in which the other operations have their key. If it takes no key, write it with `once` or `scheduled`";
/** The maximum number of tries for a `setup` request. */
const SETUP_TRIES = 4;
/** A safety factor for the measured job time, because later jobs may take longer than the first. */
const JOB_MARGIN = 2;
/** The number of requests that this file, `second-operation.ts`, and `keysInMemory` send. */
const OWN_REQUESTS = 5 + 2 * RETRY_REQUESTS;

/**
 * The maximum number of requests for this operation, without logins. `further` counts the requests that are sent after
 * it was tried.
 */
export function requestsAtMost(candidate: Candidate, callers = 1, further = 0): number {
  const { samples, own } = candidate;
  const hasValues = own === undefined && (samples[0].setup ?? samples[0].ownSetup) !== undefined;
  const accepting = [...samples, ...Array<Sample>(hasValues ? VALUE_TRIES_MAX : 0).fill(samples[0])].reduce(
    (sum, { setup = {} }) => sum + 1 + KEY_FORMS_MAX + callers * SETUP_TRIES * Object.keys(setup).length,
    0,
  );
  const varying = (sample: Sample): number =>
    REQUESTS_PER_SPOT * spotsIn(sample, candidate).length + 1 + REQUESTS_PER_FIELD * plainFields(sample.body).length;
  const fixed = JOB_REQUESTS_MAX + OWN_REQUESTS + NEED_REQUESTS + RESOURCE_REQUESTS + USUAL_WRITES_REQUESTS;
  const observing = OBSERVING_REQUESTS_MAX + (own !== undefined || callers > 1 ? OPTIONAL_REQUESTS_MAX : 0);
  const searching = candidate.isKeyAssumed ? KEY_SEARCH_REQUESTS : 0;
  // For a recorded request, also count the caller's setup steps, because they may be moved into the operation's setup.
  const ownSteps = ({ setup, ownSetup }: Sample): object => ({ ...(candidate.isReplayed && setup), ...ownSetup });
  const steps = Math.max(...samples.map((one) => Object.keys(ownSteps(one)).length));
  const keyed = accepting + Math.max(...samples.map(varying)) + fixed + observing + searching + further;
  return (1 + steps) * keyed + keylessRequestsAtMost(candidate);
}

/**
 * Returns a string with the reason if the operation needs no key. Throws a `not-ready` failure if a run could not test
 * it.
 */
export async function tryOperation(
  explored: Explored,
  candidate: Candidate,
  earlier?: TriedOperation,
): Promise<TriedOperation | string> {
  // An already running service keeps its data, so it gets no more requests than `init` announced.
  const triesMax = candidate.isReplayed || "start" in explored.given.place ? USED_UP_TRIES_MAX : 0;
  let first: Failure | undefined;
  for (let tries = 0, next = candidate; ; tries += 1) {
    try {
      return await tryAsItIs(explored, next, earlier);
    } catch (error) {
      if (!(error instanceof Failure) || error.code === "target-lost") throw error;
      first ??= error;
      const changed = tries < triesMax ? withoutUsedUp(next, error) : null;
      if (changed === null) throw first;
      next = changed;
    }
  }
}

async function tryAsItIs(
  explored: Explored,
  candidate: Candidate,
  earlier?: TriedOperation,
): Promise<TriedOperation | string> {
  const { given, traffic, database, processor } = explored;
  traffic.sporadicErrors.length = 0;
  // Searches for the key only in the first operation, because a target file has one location for all keys.
  const isKeyAssumed = earlier === undefined && candidate.isKeyAssumed === true;
  if (earlier && "body" in earlier.key.placement && candidate.samples.every(({ body }) => body === ""))
    throw new Failure("not-ready", NO_BODY);
  const keys = earlier ? [earlier.key] : keyFormsAt(candidate.key);
  const accepted = await acceptedDraft(traffic, given, { ...candidate, isKeyAssumed }, keys);
  const draft = isKeyAssumed ? await withKeyFound(accepted, database) : accepted;
  const job = draft.first.answer.status === 202 ? await jobOf(draft.clientFor(draft.sample), draft.first) : null;
  const jobMs = JOB_MARGIN * (job?.ms ?? 0);
  const writes = await usualWrites(draft, database, jobMs);
  const referenced = await findReference(draft, candidate, database, jobMs, writes, explored.tap);
  const client = draft.clientFor(referenced.sample);
  const next = await client.send();
  const successes = [draft.first, next].filter(({ isSuccess }) => isSuccess).map(({ answer }) => answer.status);
  const isDownstream = (await processor?.account())?.calls.some((one) => one.reference === referenced.sent.reference);
  const plain: TriedOperation = {
    ...referenced,
    name: candidate.name,
    line: candidate.line,
    isNamed: candidate.isNamed ?? false,
    client,
    key: draft.key,
    observations: [],
    findings: [],
    needless: null,
    isKeyRead: null,
    isKeyGuessed: draft.isKeyGuessed,
    lines: {
      success: { value: [...new Set(successes)], seen: "the response to a plain request" },
      ...(job && { pending: job.pending }),
      outcome: { value: {}, seen: "not tried", isOmitted: true },
      ...(isDownstream && { downstream: { value: true, seen: "it called the mock processor" } }),
    },
  };
  const mayVary = !next.isSuccess && !candidate.isReplayed && candidate.own === undefined && "start" in given.place;
  const varied = mayVary && needlessByMethod(client.operation.request) === null ? await withWorkingNumber(draft) : null;
  if (varied !== null) return tryAsItIs(explored, { ...candidate, samples: [varied] }, earlier);
  if (next.isError) return failing(plain, next);
  if (!next.isSuccess) return needlessByMethod(client.operation.request) ?? unrepeatable(next);
  try {
    const tried = await withPromises(plain, draft, candidate, database, writes, earlier);
    if (typeof tried === "string") return tried;
    return withSporadicErrors(await withSecondOperation(tried, candidate), traffic);
  } catch (error) {
    if (!(error instanceof PlainRequestFailed)) throw error;
    if (error.exchange.isError) return failing(plain, error.exchange);
    return unrepeatable(error.exchange);
  }
}

async function withPromises(
  plain: TriedOperation,
  draft: Draft,
  candidate: Candidate,
  database: WatchedDatabase | null,
  writes: UsualWrites,
  earlier?: TriedOperation,
): Promise<TriedOperation | string> {
  const { sample } = plain;
  const { findings, ...outcome } = await outcomeOf(draft, sample, candidate, database, writes);
  const invalid = candidate.own?.["invalid"] === undefined ? await invalidOf(draft, sample) : {};
  const invalidKeys = Object.fromEntries(Object.entries(invalid).map(([name, { value }]) => [name, value]));
  const client = draft.clientFor(sample, { outcome: outcome.value, ...invalidKeys });
  const body = Object.entries(outcome.value).reduce(
    (text, [pointer, value]) => withValue(text, pointer, value),
    sample.body,
  );
  const { needless, isKeyRead, isKnownByPayload, refusesRepeats } = await keyNeedOf(
    client,
    draft.clientFor({ ...sample, body }),
    database,
  );
  if (!isKeyRead && needless !== null) return needless;
  const knowsRepeats = isKnownByPayload || refusesRepeats;
  if (!isKeyRead && !isKnownByPayload && !(refusesRepeats && sample.ownSetup) && candidate.isGuess)
    throw new NoKeySeen();
  if (!isKeyRead && knowsRepeats && candidate.isKeyAssumed && earlier === undefined) {
    // Keeps only observations about replays and concurrent duplicates. The response to a used key comes from a unique
    // field, and a different payload is a new request.
    const keyless = draft.clientFor(sample, invalidKeys);
    const observations = (await observe(keyless)).filter(({ promise }) => /^(replay|inFlight)\./.test(promise));
    const lines = { ...plain.lines, outcome: { value: {}, seen: KNOWN_BY_PAYLOAD }, ...invalid };
    return { ...plain, lines, client: keyless, observations, needless, isKeyRead };
  }
  const observations = [...(await observe(client, earlier?.client))];
  if (draft.first.answer.status === 202) observations.push(...(await afterJob(draft)));
  const lines = { ...plain.lines, outcome, ...invalid };
  const ofReplicas = isKeyRead ? await keysInMemory({ ...draft, sample }, database) : [];
  return { ...plain, lines, client, observations, findings: [...findings, ...ofReplicas], needless, isKeyRead };
}

/** Keeps a failing operation with a finding. Leaving it out would hide the defect from every run. */
function failing(plain: TriedOperation, { shown }: Exchange): TriedOperation {
  return {
    ...plain,
    findings: [`it succeeded, and the next request with a new key got ${shown}, which a run reports`],
  };
}

function withSporadicErrors(tried: TriedOperation, { sporadicErrors: errors }: Traffic): TriedOperation {
  if (errors.length === 0) return tried;
  const finding = `valid requests sometimes get ${errors[0]} (${errors.length} times), which a run reports`;
  return { ...tried, findings: [...tried.findings, finding] };
}

function unrepeatable(exchange: Exchange): never {
  throw new Failure(
    "not-ready",
    `it succeeded at first, and then got ${exchange.shown}. A run sends it many times: write \${operation} into the fields that must be unique, or create the resources that it uses up with a \`setup\``,
    { refusal: refusalOf(exchange, "repeat") },
  );
}

/**
 * Retries after the background job has ended, because the replayed response may then differ from the first response.
 */
async function afterJob({ clientFor, sample, first }: Draft): Promise<readonly Observation[]> {
  const client = clientFor(sample);
  const retry = await client.send({ operation: first.operation });
  return ofReplay({ client, first, identity: new Identity(first, await client.send()) }, retry).filter(
    ({ actual }) => actual === undefined,
  );
}
