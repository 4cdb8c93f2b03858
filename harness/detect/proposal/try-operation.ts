/** Tries one operation at the service, and proposes its lines of the target file. */
import { Failure } from "../../core/fail.ts";
import { withValue } from "../../core/payload-text.ts";
import type { Processor } from "../../lab/processor/processor.ts";
import type { WatchedDatabase } from "../books/watched-database.ts";
import type { Client, Traffic } from "../client.ts";
import { Identity } from "../identity.ts";
import type { Observation } from "../promises/observation.ts";
import { OBSERVING_REQUESTS_MAX, observe } from "../promises/observe.ts";
import { ofReplay } from "../promises/retries.ts";
import type { Candidate, Sample } from "../sample.ts";
import { acceptedDraft, type Draft, KEY_FORMS_MAX, type KeyForm, keyFormsAt } from "./draft.ts";
import { invalidOf, outcomeOf, plainFields, REQUESTS_PER_FIELD } from "./fields.ts";
import { JOB_REQUESTS_MAX, jobOf } from "./job.ts";
import { keyNeedOf, NEED_REQUESTS, needlessByMethod } from "./key-need.ts";
import type { Given, ProposedOperation } from "./proposal.ts";
import { findReference, REQUESTS_PER_SPOT, type Referenced, spotsIn } from "./reference.ts";

/** A service that runs, and what shows its effects. */
export interface Explored {
  readonly given: Given;
  readonly traffic: Traffic;
  readonly database: WatchedDatabase | null;
  readonly processor: Processor | null;
}

export interface TriedOperation extends ProposedOperation, Referenced {
  readonly client: Client;
  readonly key: KeyForm;
  readonly observations: readonly Observation[];
  /** The tables that its requests wrote to, if there is a change stream. */
  readonly tables: readonly string[];
  /** Why it needs no key although it takes one. */
  readonly needless: string | null;
  readonly isKeyRead: boolean;
}

/** A request of `setup` is tried this often. */
const SETUP_TRIES = 3;
/** Other jobs may take longer than the first one. */
const JOB_MARGIN = 2;
/** Those that this file sends itself. */
const OWN_REQUESTS = 3;

/** No more are sent for this operation, beside logins. */
export function requestsAtMost(candidate: Candidate): number {
  const { samples } = candidate;
  const accepting = samples.reduce(
    (sum, { setup = {} }) => sum + KEY_FORMS_MAX + SETUP_TRIES * Object.keys(setup).length,
    0,
  );
  const varying = (sample: Sample): number =>
    REQUESTS_PER_SPOT * spotsIn(sample, candidate).length + 1 + REQUESTS_PER_FIELD * plainFields(sample.body).length;
  return (
    accepting +
    JOB_REQUESTS_MAX +
    Math.max(...samples.map(varying)) +
    OWN_REQUESTS +
    NEED_REQUESTS +
    OBSERVING_REQUESTS_MAX
  );
}

/** A text says why the operation needs no key. Throws a `not-ready` failure if a run could not test it. */
export async function tryOperation(
  { given, traffic, database, processor }: Explored,
  candidate: Candidate,
  earlier?: TriedOperation,
): Promise<TriedOperation | string> {
  await database?.changes();
  const draft = await acceptedDraft(traffic, given, candidate, earlier ? [earlier.key] : keyFormsAt(candidate.key));
  const job = draft.first.answer.status === 202 ? await jobOf(draft.clientFor(draft.sample), draft.first) : null;
  const tables = [...new Set((await database?.changes())?.map(({ table }) => table))];
  const referenced = await findReference(draft, candidate, database, JOB_MARGIN * (job?.ms ?? 0));
  const { sample, sent } = referenced;
  const next = await draft.clientFor(sample).send();
  if (!next.isSuccess) return needlessByMethod(sample.method) ?? unrepeatable(next.shown);

  const outcome = await outcomeOf(draft, sample, candidate, database);
  const invalid = await invalidOf(draft, sample);
  const client = draft.clientFor(sample, {
    outcome: outcome.value,
    ...(invalid["invalid"] && { invalid: invalid["invalid"].value }),
  });
  const body = Object.entries(outcome.value).reduce(
    (text, [pointer, value]) => withValue(text, pointer, value),
    sample.body,
  );
  const { needless, isKeyRead } = await keyNeedOf(client, draft.clientFor({ ...sample, body }), database);
  if (!isKeyRead && needless !== null) return needless;
  if (!isKeyRead && candidate.isGuess)
    throw new Failure("not-ready", "it declares no key, and was not seen to honour one");

  const isDownstream = (await processor?.account())?.calls.some(({ reference }) => reference === sent.reference);
  const lines = {
    success: {
      value: [...new Set([draft.first, next].map(({ answer }) => answer.status))],
      seen: "the answer to a plain request",
    },
    ...(job && { pending: job.pending }),
    outcome,
    ...invalid,
    ...(isDownstream && { downstream: { value: true, seen: "it called the lab's processor" } }),
  };
  const observations = [...(await observe(client, earlier?.client))];
  if (job !== null) observations.push(...(await afterJob(draft)));
  return {
    ...referenced,
    name: candidate.name,
    line: candidate.line,
    lines,
    client,
    key: draft.key,
    observations,
    tables,
    needless,
    isKeyRead,
  };
}

function unrepeatable(shown: string): never {
  throw new Failure(
    "not-ready",
    `it succeeded once, and then got ${shown}. A run sends it many times: write \${operation} into the fields of --body that must be unique`,
  );
}

/** A retry may show that the job has ended since the first answer. */
async function afterJob({ clientFor, sample, first }: Draft): Promise<readonly Observation[]> {
  const client = clientFor(sample);
  const retry = await client.send({ operation: first.operation });
  return ofReplay({ client, first, identity: new Identity(first, await client.send()) }, retry).filter(
    ({ actual }) => actual === undefined,
  );
}
