/** Chooses the operations of an OpenAPI document for `init`, and says why the others are not chosen. */

import { Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { placeInWords, USUAL_PLACE } from "../../http/samples/key-place.ts";
import { looksScheduled } from "../../http/samples/route-words.ts";
import { type Candidate, distinct, openParameter, type Sample, type Written } from "../../http/samples/sample.ts";
import { oneLine } from "../../http/shown-response.ts";
import type { Headers } from "../../model/target/operation.ts";
import { callerHeaders, withBody, withoutKey } from "../../operations/detect/given-request.ts";
import { type ApiDocument, mapOf } from "../../service/openapi/document.ts";
import type { Dialog } from "../dialog.ts";
import type { InitChoices, InitSource } from "../operations/choices.ts";
import { choose, named, type Offer, offered, whyNone, withScheduled } from "../operations/offers.ts";
import { needlessByMethod } from "../proposal/key-need.ts";
import { isWebhookRoute } from "../webhooks/payload.ts";
import { loginRequest } from "./accounts.ts";
import { bodiesOf } from "./bodies.ts";
import { candidateOf } from "./candidate.ts";
import { isDestructive } from "./meaning.ts";
import { healthPathsOf, hintAtKeys, lineOf, successOf, type Write, writesOf } from "./operations.ts";
import { type Credentials, credentialsOf } from "./security.ts";
import { creatingSetups } from "./setup-plan.ts";

/** The most operations to try by default. Each costs about 70 requests, and makes later runs longer. */
const TRIED_MAX = 8;
const LISTED_MAX = 8;

/** The settings that are already known from the command-line options and the partial target file. */
interface Known {
  readonly isStarted: boolean;
  readonly urls: readonly string[];
  /** The operations that the user wrote in the partial target file. */
  readonly own: readonly Candidate[];
  readonly hasCallers: boolean;
  /**
   * True if the project has a scheduled job. Testing it needs a request that creates an item for the job to process.
   */
  readonly hasJobs?: boolean;
}

export async function fromDocument(
  { root, unread, title }: ApiDocument & { readonly title: string },
  choices: InitChoices,
  known: Known,
  dialog: Dialog,
): Promise<InitSource> {
  const { isStarted, urls, hasCallers } = known;
  // If `--url` has a path, that path is the prefix of every request, so drop the document's base path.
  const hasBase = urls.some((one) => /\/\/[^/]+\/[^?#]/.test(one));
  const writes = writesOf(root).map((write) => (hasBase ? { ...write, path: write.ownPath } : write));
  const isTried = isStarted || urls.length > 0;
  const hint = hintAtKeys(root, writes);
  const own = known.own.map((one) => completed(one, writes, choices));
  const isNamed = choices.requests.length + own.length > 0;
  // Guessing is safe if `init` starts the service, because the service then has a separate database.
  const mayGuess = isStarted || choices.key !== null || (isTried && hint !== null);
  const offers = isNamed
    ? choices.requests.map((request) => named(request, writes, choices.key))
    : withScheduled(offered(writes, choices.key, mayGuess, known.hasJobs), isStarted ? writes : []);
  const chosen = isNamed
    ? offers
    : await choose(offers, choices.body !== null ? 1 : isTried ? TRIED_MAX : offers.length, dialog);
  const places = new Set(chosen.map(({ key }) => placeInWords(key)));
  if (places.size > 1)
    throw new Failure(
      "usage",
      oneLine(`found keys in ${[...places].join(" and ")}, expected one place for one file: write a file for each`),
    );
  const candidates = [...own];
  for (const offer of chosen) {
    // An example id may refer to real data, unless `init` started the service with a separate database.
    const mayInvent = isStarted || (isNamed && !isDestructive(offer.write));
    const candidate = { ...candidateFor(offer, writes, choices, mayInvent), isNamed };
    candidates.push(choices.body === null && chosen.length <= TRIED_MAX ? await dialog.body(candidate) : candidate);
  }
  const others = offers.filter((offer) => !chosen.includes(offer)).map(({ write }) => write);
  const needless = writes.filter((write) => !isNamed && write.key === null && needlessByMethod(write));
  const harmless = writes.find((write) => write.method === "POST" && !isDestructive(write));
  const first = chosen[0]?.write ?? harmless;
  const headers = callerHeaders(choices.headers, candidates[0]?.key ?? USUAL_PLACE);
  const source = {
    candidates,
    caller: first === undefined || hasCallers ? { headers } : callerOf(credentialsOf(root, first), headers, isTried),
    askedCaller: first === undefined ? undefined : askedCaller(root, first, writes),
    origin: null,
    readyPaths: healthPathsOf(root),
    leftOut: others.map((write) => ({ line: lineOf(write), why: whyNotTried(write) })),
    webhooks: (isNamed ? [] : writes.filter(receivesWebhooks)).map((write) => candidateOf(write, USUAL_PLACE, [])),
    notes: [
      ...listed("references that were not followed", unread),
      ...listed("these need no key, because PUT and DELETE are idempotent", needless.map(lineOf)),
      ...listed(
        "not sent, because they are destructive (name one with --request)",
        others.filter(isDestructive).map(lineOf),
      ),
      ...listed("not in this file (choose with --request)", others.filter((one) => !isDestructive(one)).map(lineOf)),
    ],
  };
  if (candidates.length > 0) return source;
  const drafted =
    harmless === undefined ? [] : [{ ...candidateOf(harmless, USUAL_PLACE, writes, isStarted), isKeyAssumed: true }];
  return { ...source, candidates: drafted, problem: oneLine(`${title}: ${whyNone(writes, offers, hint)}`) };
}

/** Fills in the missing `setup` and body of an operation from the partial file, using the OpenAPI document. */
function completed(candidate: Candidate, writes: readonly Write[], choices: InitChoices): Candidate {
  const [sample] = candidate.samples;
  if (openParameter(sample) === undefined && (sample.body !== "" || sample.ownSetup !== undefined)) return candidate;
  const offer = named(sample, writes, candidate.isKeyAssumed ? null : candidate.key);
  const body = sample.body === "" ? null : sample.body;
  const found = candidateFor(offer, writes, { ...choices, body }, false);
  const withHeaders = (one: Sample): Sample => ({ ...one, headers: { ...one.headers, ...sample.headers } });
  const [first, ...others] = found.samples;
  return {
    ...candidate,
    ...found,
    name: candidate.name,
    isKeyAssumed: Boolean(candidate.isKeyAssumed && found.isKeyAssumed),
    samples: [withHeaders(first), ...others.map(withHeaders)],
  };
}

function whyNotTried(write: Write): string {
  if (write.type?.startsWith("multipart/")) return "it is an upload, and init cannot make its body";
  const why = isDestructive(write) ? "it is destructive" : "it was not chosen";
  return `${why}. To try it, add --request ${shellWord(lineOf(write))}`;
}

function receivesWebhooks(write: Write): boolean {
  const { method, ownPath: path } = write;
  return write.key === null && isWebhookRoute({ method, path, body: bodiesOf(write)[0] ?? "" });
}

function listed(title: string, items: readonly string[]): readonly string[] {
  const more = items.length > LISTED_MAX ? `, and ${items.length - LISTED_MAX} more` : "";
  return items.length === 0 ? [] : [`${title}: ${items.slice(0, LISTED_MAX).join(", ")}${more}`];
}

function candidateFor(offer: Offer, writes: readonly Write[], choices: InitChoices, mayInvent: boolean): Candidate {
  const { write, key, isGuess, path } = offer;
  const { body } = choices;
  const candidate = candidateOf(write, key, writes, mayInvent);
  const changed = ({ setup, ownSetup, ...sample }: Sample): Sample => {
    const placed = { ...sample, path: path ?? sample.path };
    const own = body === null ? placed : withoutKey(withBody(placed, body), candidate.key);
    const isUsed = (steps: Written): boolean =>
      (path === undefined && own.path.includes("${operation}")) ||
      Object.keys(steps).some((name) => `${own.path}${own.body}`.includes(`\${${name}}`));
    return { ...own, ...(setup && isUsed(setup) && { setup }), ...(ownSetup && isUsed(ownSetup) && { ownSetup }) };
  };
  const [first = candidate.samples[0], ...others] = distinct(candidate.samples.map(changed));
  const isKeyAssumed = write.key === null && choices.key === null && !("path" in key);
  const setups =
    looksScheduled(write.path) && body === null
      ? creatingSetups(writes.filter(({ path }) => !looksScheduled(path)))
      : undefined;
  return {
    ...candidate,
    isGuess,
    isKeyAssumed,
    ...(setups && { keyless: { setups } }),
    samples: [first, ...others],
  };
}

/**
 * The credentials to ask the user for. Prefers a login, because a service with an empty database has no other source of
 * tokens.
 */
function askedCaller(root: Written, write: Write, writes: readonly Write[]): Written | undefined {
  const { caller, variables } = credentialsOf(root, write);
  const user = "${env:IDEMPROOF_AUTH_USER}";
  const request = loginRequest(writes, { user, email: user, password: "${env:IDEMPROOF_AUTH_PASSWORD}" });
  if ("login" in caller || request === undefined) return variables.length > 0 ? caller : undefined;
  const login = writes.find(({ path }) => path === request.path) ?? write;
  const token = successOf(login, 2).fields.find(({ pointer }) => /\/(access_?)?token$/i.test(pointer))?.pointer;
  return { login: { request, ...(token !== undefined && { token }) } };
}

/**
 * The user's headers replace the credentials from the document. If their variables are not set, the service is tried
 * without them.
 */
function callerOf({ caller, variables }: Credentials, headers: Headers, isTried: boolean): Written {
  const asked = [...Object.keys(mapOf(caller["headers"])), "authorization"];
  if (asked.some((name) => name in headers)) return { headers };
  const missing = variables.filter((name) => !process.env[name]);
  if (missing.length > 0)
    process.stderr.write(`the document asks for credentials: set ${missing.join(", ")}, or give --header\n`);
  return isTried && missing.length > 0
    ? { headers }
    : { ...caller, headers: { ...mapOf(caller["headers"]), ...headers } };
}
