/** A draft target with one operation. Each variant of the request is tried as a separate target. */
import { asFailedTry, Failure, isUnauthorized } from "../../core/fail.ts";
import { isLikelyKey, type KeyPlace, placeInWords, placeNamedIn, USUAL_PLACE } from "../../http/samples/key-place.ts";
import { isLoginPath } from "../../http/samples/route-words.ts";
import {
  type Candidate,
  openParameter,
  REDIRECTS,
  type Sample,
  type Written,
  writtenRequest,
} from "../../http/samples/sample.ts";
import type { Traffic } from "../../http/traffic.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { Client, type Exchange, refusalOf } from "../../operations/detect/client.ts";
import { withoutKey } from "../../operations/detect/given-request.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { keyPlacesFor } from "./key-places.ts";
import { movedPath } from "./moved-path.ts";
import { callersOf, type Given } from "./proposal.ts";
import { withOtherValues } from "./setup-values.ts";

export interface KeyForm {
  readonly placement: KeyPlace;
  readonly maxLength?: number;
}

/** A request that the service accepts. */
export interface Draft {
  readonly sample: Sample;
  readonly key: KeyForm;
  readonly first: Exchange;
  /** No key location stopped a retry, so the key is assumed to be in a field that seems to identify the request. */
  readonly isKeyGuessed?: boolean;
  /** Other headers and fields that may carry the idempotency key. */
  readonly otherPlaces: readonly KeyPlace[];
  /** `more` has the operation's settings other than `request`. */
  clientFor(sample: Sample, more?: Written): Client;
  withKey(key: KeyForm): Draft;
}

export const ANY_REQUEST = { method: "POST", path: "/", headers: {}, body: "" };

/** The settings of a partial target file that affect how the service is started or called. */
const USED_KEYS = ["processor", "dependencies", "http2", "redact"];

/**
 * Builds a target with `sample` as its only operation. Throws a `usage` failure if the result is not a valid target
 * file.
 */
export function draftTarget(given: Given, sample: Sample, key: KeyForm, more: Written = {}): DescribedTarget {
  const contract = mapIn(given.own, ["contract"]);
  // Drops `once`, `scheduled`, and `caller`, because `init` decides for each request whether to send a key.
  const { once: _, scheduled: __, caller: ___, ...keys } = more;
  const operation = { ...keys, request: writtenRequest(sample), ...(sample.ownSetup && { setup: sample.ownSetup }) };
  return targetOf(given, {
    callers: callersOf(given, sample.setup),
    operations: { request: operation },
    contract: { extends: "neutral", ...contract, key: { ...mapIn(contract, ["key"]), ...key } },
  });
}

/** Opens a client that sends `sample`, with the idempotency key at `placement`. */
export function openClient(
  { traffic, given }: { readonly traffic: Traffic; readonly given: Given },
  sample: Sample,
  placement: KeyPlace = USUAL_PLACE,
): Promise<Client> {
  return Client.open(traffic, draftTarget(given, sample, { placement }));
}

/** A target for starting the service without testing a request. */
export function bareTarget(given: Given): DescribedTarget {
  return draftTarget(given, ANY_REQUEST, { placement: USUAL_PLACE });
}

export function journeyTarget(given: Given): DescribedTarget {
  return targetOf(given, { journeys: given.journeys });
}

function targetOf(given: Given, requests: Written): DescribedTarget {
  const { name, place, own = {}, directory = process.cwd() } = given;
  const written = {
    ...Object.fromEntries(Object.entries(own).filter(([one]) => USED_KEYS.includes(one))),
    name,
    ...place,
    ...((given.isInstalled || given.shortReadyMs) && {
      start: {
        ...mapIn(place, ["start"]),
        ...(given.isInstalled && { install: undefined, built: undefined }),
        ...(given.shortReadyMs && { readyMs: given.shortReadyMs }),
      },
    }),
    ...requests,
  };
  return parseTarget(written, directory, (mistakes) => {
    const lines = mistakes.map(({ message }) => `  ${message}`);
    return new Failure("usage", `this does not describe a target:\n${lines.join("\n")}`);
  });
}

const LIKELY_FIELDS_MAX = 2;
/** The number of redirects to follow: one for a new prefix, and one for a trailing slash. */
const MOVES_MAX = 2;
/** Includes the extra requests after a redirect and after a refusal. */
export const KEY_FORMS_MAX = 6 + LIKELY_FIELDS_MAX;

/** The key formats to try: a UUID, a quoted UUID as in the IETF draft, and a UUID without dashes. */
export function keyFormsAt(placement: KeyPlace): readonly KeyForm[] {
  const quoted = "header" in placement && !placement.quoted ? [{ placement: { ...placement, quoted: true } }] : [];
  return [{ placement }, ...quoted, { placement, maxLength: 32 }];
}

/**
 * The first sample that the service accepts. If it accepts none, throws a `not-ready` failure with the response to the
 * first.
 */
export async function acceptedDraft(
  traffic: Traffic,
  given: Given,
  candidate: Candidate,
  keys: readonly KeyForm[],
): Promise<Draft> {
  const problems: Failure[] = [];
  const open = (sample: Sample) =>
    Client.open(traffic, draftTarget(given, sample, keys[0] ?? { placement: candidate.key }));
  async function* samples(): AsyncGenerator<Sample> {
    yield* candidate.samples;
    // Then try other values from the setup's responses, unless the user wrote the operation or authentication failed.
    if (candidate.own === undefined && !(problems[0] && isUnauthorized(problems[0])))
      yield* withOtherValues(candidate.samples[0], open);
  }
  for await (const sample of samples()) {
    try {
      return await accepted(traffic, given, candidate, sample, keys);
    } catch (error) {
      problems.push(asFailedTry(error));
    }
  }
  throw new Failure("not-ready", problems[0]?.wording ?? "", { cause: problems[0] });
}

async function accepted(
  traffic: Traffic,
  given: Given,
  candidate: Candidate,
  sample: Sample,
  forms: readonly KeyForm[],
  moves = 0,
): Promise<Draft> {
  const { own, isKeyAssumed, hasWorked, isGuess, key: placement } = candidate;
  const open = openParameter(sample);
  if (open !== undefined)
    throw new Failure(
      "usage",
      `found ${open} in a path, expected a value: write one there, or \${name} with a \`setup\``,
    );
  const session = await Client.open(traffic, draftTarget(given, sample, forms[0] ?? { placement }, own));
  await session.trySetup();
  const clientWith = (key: KeyForm) => (one: Sample, more?: Written) =>
    session.for(draftTarget(given, one, key, { ...more, ...own }));
  const keys = [...forms];
  let refused: Exchange | undefined;
  let asked: KeyForm | undefined;
  for (const key of keys) {
    const first = await clientWith(key)(withoutKey(sample, key.placement)).send();
    const otherPlaces = keyPlacesFor(sample, key.placement, given.keyNames);
    const withKey = (one: KeyForm): Draft => ({
      sample: withoutKey(sample, one.placement),
      key: one,
      first,
      otherPlaces,
      clientFor: clientWith(one),
      withKey,
    });
    if (first.isSuccess) return withKey(key);
    const { status, headers } = first.answer;
    // Follow a redirect only if the request is not from the user's file, whose path must stay unchanged.
    const mayMove = moves < MOVES_MAX && own?.["request"] === undefined;
    const path = mayMove ? movedPath(sample.path, first, traffic.urls[0]) : undefined;
    if (path !== undefined) return accepted(traffic, given, candidate, { ...sample, path }, forms, moves + 1);
    const mayRedirect = own?.["success"] === undefined && (hasWorked || (sample.isForm && !isGuess));
    if (mayRedirect && REDIRECTS.includes(status) && !isLoginPath(headers["location"] ?? ""))
      return accepted(traffic, given, { ...candidate, own: { ...own, success: [status] } }, sample, [key]);
    if (![400, 422, 428, ...(isKeyAssumed ? [409] : [])].includes(status))
      return refusedWith(key === asked ? first : (refused ?? first), hasWorked);
    if (isKeyAssumed && refused === undefined) {
      const named = placeNamedIn(first.answer.body.text, sample.body.startsWith("{"));
      if (named !== null && placeInWords(named) !== placeInWords(key.placement)) {
        asked = { placement: named };
        keys.splice(1, 0, asked);
      }
      // Also tries likely key fields. An earlier request may have used up the sample's value in such a field.
      const fields = otherPlaces.filter(
        (one) => "body" in one && isLikelyKey(one.body) && withoutKey(sample, one) !== sample,
      );
      keys.push(...fields.slice(0, LIKELY_FIELDS_MAX).map((one) => ({ placement: one })));
    }
    // If the first refusal only asked for the key, report the next one, which says more.
    if (refused === undefined || key === asked) refused = first;
  }
  // Checks whether the key field itself causes the refusal. A target file has one location for all keys, and a strict
  // route refuses unknown fields.
  const [key = { placement }] = forms;
  if ("body" in key.placement && (await clientWith(key)(sample).send({ key: null })).isSuccess)
    throw new Failure(
      "not-ready",
      `it takes no key in the ${placeInWords(key.placement)}: it works without that field, and got ${refused?.shown} with it`,
    );
  return refusedWith(refused, hasWorked);
}

function refusedWith(refused: Exchange | undefined, hasWorked = false): never {
  const { status = 0, headers = {} } = refused?.answer ?? {};
  const place = headers["location"]?.replace(/\?.*/, "");
  const advice =
    status >= 300 && status < 400 && place !== undefined
      ? adviceOnRedirect(status, place)
      : adviceOn(status, refused?.shown, hasWorked);
  const guess = `: ${advice}`;
  const refusal = refused && refusalOf(refused, "first");
  throw new Failure("not-ready", (text) => `it got ${refused?.shown}, expected a 2xx${text}`, { refusal, guess });
}

function adviceOnRedirect(status: number, place: string): string {
  if (isLoginPath(place)) return `it redirects to ${place}, so give credentials in \`callers\``;
  const asSuccess = REDIRECTS.includes(status) ? `, or write \`success: [${status}]\` if that is its success` : "";
  return `it redirects to ${place}. Give that path${asSuccess}`;
}

const NEEDS_DATA =
  "the request needs data that is not there. Create it with a command in `start.seed`, which runs when the service is ready";

function adviceOn(status: number, shown = "", hasWorked = false): string {
  if (status === 401 || status === 403)
    return "give credentials in `callers`, or with --header 'authorization: Bearer …'";
  if (saysNoData(shown)) return NEEDS_DATA;
  if (status >= 500) return "the service may lack a table, a variable, or data, or the body may be wrong";
  if (status === 404 && /\bkey\b|idempoten/i.test(shown))
    return "the service may take only keys that it has issued. Fetch one with a step of `setup`, and name that step in `once`";
  if (status === 404 || status === 405)
    return "correct the method and the path, and create the resources in the path with `setup`";
  if (status === 409 || hasWorked)
    return "an earlier request may have used up one of its values. Write ${operation} there, or create the resource with `setup`";
  return "correct the body of the request";
}

export function saysNoData(response: string): boolean {
  return /insufficient|out of stock|(account|user|customer|merchant|product|wallet).*not (found|exist)/i.test(response);
}
