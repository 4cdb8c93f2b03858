/**
 * Tests whether a route that acts on an object works without an idempotency key, and what a second request for the same
 * object does.
 */
import { randomUUID } from "node:crypto";
import { asFailedTry, Failure } from "../../core/fail.ts";
import { namesIn } from "../../core/placeholder.ts";
import { isLasting } from "../../http/samples/lasting-resources.ts";
import { isAction, stateAfter } from "../../http/samples/route-words.ts";
import { type Candidate, distinct, leavesIn, REDIRECTS, ranked, type Sample } from "../../http/samples/sample.ts";
import { CLOCK_READING } from "../../model/text/dates.ts";
import { acceptedDraft, type Draft, KEY_FORMS_MAX, keyFormsAt } from "../proposal/draft.ts";
import { issuedKeysOf } from "../proposal/issued-key.ts";
import { contentOf } from "../proposal/key-need.ts";
import { KEY_SEARCH_REQUESTS } from "../proposal/key-search.ts";
import type { KeylessOperation } from "../proposal/proposal.ts";
import type { Explored } from "../proposal/tried-operation.ts";
import { formsOf, withOwnSteps } from "./setups.ts";
import { amountOf, type Watched, watched } from "./watch.ts";

interface Twice {
  readonly first: Watched;
  readonly repeat: Watched;
}

const SAMPLES_MAX = 8;
/** This limit does not include setup requests. */
export const ONCE_REQUESTS_MAX = SAMPLES_MAX * (2 + KEY_FORMS_MAX) + 2 + KEY_SEARCH_REQUESTS;
const LACKS_FUNDS = /insufficient|not.enough|balance|funds/i;

/** Returns null if the request refers to no object, has no effect, or reads a key. */
export async function tryOnce(explored: Explored, candidate: Candidate): Promise<KeylessOperation | null> {
  const draft = await accepted(explored, candidate);
  const object = draft && objectOf(draft.sample);
  if (!draft || !object) return null;
  const seen = await sentTwice(explored, draft, null);
  const { exchange } = seen.first;
  const hasEffect = explored.database?.hasLog
    ? amountOf(seen.first) > 0 || exchange.answer.status === 202
    : !/log-?in|sign-?in/i.test(exchange.answer.headers["location"] ?? "");
  if (!exchange.isSuccess || !hasEffect) return null;
  // A request counts once per session only if the service refuses its repeat.
  const isSession = object === sessionOf(draft.sample) && !issuedKeysOf(draft.sample).includes(object);
  if (isSession && seen.repeat.exchange.isSuccess) return null;
  for (const placement of [draft.key.placement, ...draft.otherPlaces]) {
    const keyed = await sentTwice(explored, draft.withKey({ placement }), `\${uuid:${randomUUID()}}`);
    if (keyed.first.exchange.isSuccess && outcomeOf(keyed) !== outcomeOf(seen)) return null;
  }
  const { why, ...doubt } = verdictOn(seen, draft.sample, object, explored.database?.hasLog ?? false);
  return {
    name: candidate.name,
    line: candidate.line,
    sample: draft.sample,
    lines: {
      ...(REDIRECTS.includes(exchange.answer.status) && {
        success: { value: [exchange.answer.status], seen: "the response to a plain request" },
      }),
      once: { value: object, seen: why },
    },
    ...doubt,
  };
}

async function accepted(explored: Explored, candidate: Candidate): Promise<Draft | null> {
  const [first, ...others] = samplesOf(candidate);
  if (first === undefined) return null;
  const own = { success: REDIRECTS, ...candidate.own };
  const tried = { ...candidate, own, samples: [first, ...others] as const };
  const draft = await acceptedDraft(explored.traffic, explored.given, tried, keyFormsAt(candidate.key)).catch(
    asFailedTry,
  );
  // Ignores the failure here. It occurs again in the try with a key, and is reported then.
  return draft instanceof Failure ? null : draft;
}

function samplesOf({ samples, own, keyless, isReplayed }: Candidate): readonly Sample[] {
  if (isReplayed || own?.["setup"] !== undefined) return samples.filter(objectOf);
  const bare = keyless?.ignoresBody ? samples.map(({ isForm: _, ...sample }) => ({ ...sample, body: "" })) : [];
  return distinct(
    [...bare, ...samples]
      .map(withOwnSteps)
      .filter(objectOf)
      .flatMap((one) => formsOf(one, keyless?.keyHeader)),
  ).slice(0, SAMPLES_MAX);
}

/**
 * The setup step that issues the request's key or creates its object. That object is the last one in the path, one in
 * the body, or the session.
 */
function objectOf(sample: Sample): string | undefined {
  const { path, body, ownSetup = {} } = sample;
  const names = [...namesIn(path).toReversed(), ...namesIn(body)].filter((name) => name in ownSetup);
  const [named] = ranked(names, (name) => Number(isLasting(name) && !path.includes(`\${${name}}`)));
  return issuedKeysOf(sample)[0] ?? namedByMarker(sample) ?? named ?? sessionOf(sample);
}

/** The setup step that creates an object whose id the client chooses. That id is `${operation}`. */
function namedByMarker({ path, ownSetup = {} }: Sample): string | undefined {
  if (namesIn(path).at(-1) !== "operation") return undefined;
  return Object.keys(ownSetup).findLast((name) => JSON.stringify(ownSetup[name]).includes("${operation}"));
}

/** The setup step that gives a session token in a header. For example, a guest's token identifies the basket. */
function sessionOf({ headers: { cookie: _, ...headers }, ownSetup = {} }: Sample): string | undefined {
  return namesIn(Object.values(headers).join(" ")).find((name) => name in ownSetup);
}

async function sentTwice(explored: Explored, draft: Draft, key: string | null): Promise<Twice> {
  const client = draft.clientFor(draft.sample);
  const first = await watched(explored, client, { key });
  return { first, repeat: await watched(explored, client, { key, operation: first.exchange.operation }) };
}

/** Summarises the result of a repeat. It is the same with and without a key, unless the service reads the key. */
function outcomeOf(seen: Twice): string {
  const [first, repeat] = [seen.first.exchange.answer, seen.repeat.exchange.answer];
  // Removes times from the responses, because they differ only by chance.
  const [one, other] = [first, repeat].map(({ body }) => body.text.replaceAll(CLOCK_READING, ""));
  return JSON.stringify([repeat.status, one === other, seen.repeat.exchange.isSuccess && isUnchanged(seen)]);
}

/** Whether the repeat made no call and only wrote the same values again. Timestamps are ignored. */
function isUnchanged({ first, repeat }: Twice): boolean {
  const timeless = (row: Watched["rows"][number]): string =>
    contentOf({ ...row, cells: row.cells.filter(({ type }) => !/time/i.test(type)) });
  const written = new Set(first.rows.map(timeless));
  return repeat.calls === 0 && repeat.rows.every((row) => !row.isNew && written.has(timeless(row)));
}

function verdictOn(
  seen: Twice,
  sample: Sample,
  object: string,
  hasLog: boolean,
): Pick<KeylessOperation, "note" | "whyOff" | "question"> & { readonly why: string } {
  const { isRefusal, isSuccess, shown, answer } = seen.repeat.exchange;
  const noun = object.replace(/_id$/, "").replaceAll("_", " ");
  const second = `a second request for one ${noun}`;
  if (isRefusal && (answer.status === 402 || LACKS_FUNDS.test(shown)))
    return {
      why: `${second} got ${shown}`,
      note: `${second} got ${shown}. A lack of funds would hide a second effect, so let its \`setup\` give enough for several`,
    };
  if (!isSuccess) return { why: `${second} got ${shown}` };
  if (hasLog && answer.status !== 202 && isUnchanged(seen)) return { why: `${second} changed nothing` };
  const tables = [...new Set(seen.repeat.rows.map(({ table }) => table))];
  const deeds = [
    ...(tables.length > 0 ? [`wrote to ${tables.join(", ")}`] : []),
    ...(seen.repeat.calls > 0 ? ["made a call"] : []),
  ];
  const why = `${second} ${deeds.length > 0 ? `${deeds.join(" and ")} again` : "was accepted too"}`;
  if (issuedKeysOf(sample).includes(object)) return { why: `the service issues the key, and ${why}` };
  if (!isLasting(object) && isFinal(sample, seen.first))
    return {
      why: `a guess from its name: ${why}`,
      note: `${why}. Its name suggests that it counts once for each ${noun}. If it may repeat, remove the operation`,
    };
  return {
    why,
    whyOff: `${why}, which is right if each request makes something new. If it must count once for each ${noun}, remove the # before its lines`,
    question: `${why}. Must it count only once for each ${noun}?`,
  };
}

/**
 * Whether the request seems to count once per object: an action, or an entry such as a payment. An entry with an amount
 * may be a partial payment, unless it set its object to `paid`.
 */
function isFinal({ path, body }: Sample, { rows }: Watched): boolean {
  const state = stateAfter(path);
  if (state === undefined) return isAction(path);
  const isReached = rows.some(({ isNew, cells }) => !isNew && cells.some(({ text }) => text?.toLowerCase() === state));
  return isAction(path) || isReached || !leavesIn(body).some(({ pointer }) => /amount|cents|total/i.test(pointer));
}
