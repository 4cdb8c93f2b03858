/**
 * Obtains a second credential of a request's user, by repeating the request that issued the first one. That request may
 * also create another user, as a sign-up does. So an experiment shows whose credential it is.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { firstOfEach } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { replyOf } from "../../../../http/actions/action.ts";
import { valueIn } from "../../../../http/actions/offers.ts";
import { impossible } from "../../../../model/run/candidates.ts";
import { SECOND_CREDENTIAL } from "../../../../model/run/key-use.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Play } from "../../../play/play.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { effectsOf } from "../../keys/second-request.ts";
import type { Unplayed } from "../../keys/unplayed.ts";
import { type Ownership, ownershipOf } from "./credential-rows.ts";
import { storedUserIn, subjectIn } from "./credentials.ts";
import { mayScopeByCredential } from "./fixed-credential.ts";
import { type Issue, issuesOf, withTokens } from "./issuers.ts";
import { effectAlone } from "./lone-effect.ts";
import { nudged } from "./other-values.ts";
import { copyOf, haveOneUser } from "./variants.ts";

export const AFTER_SIGN_IN = "after a second sign-in";
const EXPERIMENT = "with a new credential";

/** Limits the earlier requests that are examined, because each costs a play. */
const ISSUERS_MAX = 12;
/** A token that is signed twice in one second is the same token. */
const TOKEN_CLOCK_MS = 1000;

const ONE_CREDENTIAL = impossible("one-credential", "the service gives the user the same credential again");
const ADVICE = "Let the test sign in as an existing user";
const IN_MEMORY = "no second sign-in was tried: the service keeps state in memory";
const UNTESTED = "no second credential was tried: the route that issues it is `untested`";
const NOT_ISSUED = `no second credential was tried: the request that issued the first one cannot be repeated. ${ADVICE}`;
const NOT_ACCEPTED = `no second credential was tried: the service refuses the request with a new one. ${ADVICE}`;
const NEW_USER = `no second credential was tried: the request that issues it may create another user. ${ADVICE}`;
const FIXED = `no second credential was tried: the test has a fixed one, and the stored key may belong to it. ${ADVICE}, or send a second token of that user`;

interface Reissued {
  readonly values: readonly string[];
  readonly request: FixedRequest;
}

/**
 * Issues another credential after the request, and saves that state as the checkpoint `AFTER_SIGN_IN`. Returns the
 * request with the new credential, or why there is none. Returns neither if the key cannot depend on a credential.
 */
export async function secondCredential(route: JourneyRoute): Promise<{ second?: FixedRequest; unplayed?: Unplayed }> {
  const known = route.requests.get(`${route.request.name} ${SECOND_CREDENTIAL}`);
  if (known !== undefined) return { second: known };
  const reasons: Unplayed[] = [];
  for (const issue of withinLimit(route, await authenticating(route))) {
    const found = await secondFrom(route, issue);
    if (typeof found === "object" && "request" in found) return { second: found };
    reasons.push(found);
  }
  const unplayed = reasons.find((reason) => reason !== ONE_CREDENTIAL) ?? reasons[0];
  if (unplayed !== undefined) return { unplayed };
  return mayScopeByCredential(route.request) ? { unplayed: FIXED } : {};
}

/** Whether both credentials come from equal requests, and a repeat of that request signs in the same user again. */
export async function areIssuedToOneOwner(route: JourneyRoute, other: JourneyRequest): Promise<boolean> {
  const [[ours], [theirs]] = [issuesOf(route.request, route.all), issuesOf(other, route.all)];
  if (ours === undefined || theirs === undefined || whyNotRepeated(route, ours)) return false;
  const textOf = ({ issuer: { request } }: Issue): string => JSON.stringify([request.path, request.body]);
  const areEqual = textOf(ours) === textOf(theirs) && haveOneUser(ours.issuer, theirs.issuer);
  return areEqual && ["same", "shared"].includes(await ownershipIn(route, ours));
}

/**
 * Finds the earlier responses that returned the credential of the request's user. A request may also send other values
 * from earlier responses, such as a cart's cookie or a CSRF token.
 */
async function authenticating(route: JourneyRoute): Promise<readonly Issue[]> {
  const issues = issuesOf(route.request, route.all);
  const [latest] = issues;
  const isPlain = issues.length === 1 && !latest?.isInField;
  const known = isPlain ? latest : issues.find((one) => !one.isInField && namesUser(one));
  const chosen = known ?? (await refusedIfWrong(route, issues));
  const { tokens = [] } = chosen ?? (latest?.isInField ? undefined : latest) ?? {};
  const issuesChosen = (one: Issue) => one.tokens.some(({ value }) => tokens.some((token) => token.value === value));
  return issues.filter(issuesChosen);
}

/** Changes one value after another, until the service responds with 401. */
async function refusedIfWrong(route: JourneyRoute, issues: readonly Issue[]): Promise<Issue | undefined> {
  const distinct = firstOfEach(issues, ({ tokens }) => String(tokens.map(({ value }) => value)));
  for (const issue of withinLimit(route, distinct)) {
    const wrong = issue.tokens.map(({ value }) => nudged(value));
    const name = `with wrong credential ${issues.indexOf(issue) + 1}`;
    const copy = copyOf(route.request, name, withTokens(route.request, issue, wrong));
    if ((await effectAlone(route, copy)) === "unknown-user") return issue;
  }
  return undefined;
}

function withinLimit({ run }: JourneyRoute, issues: readonly Issue[]): Iterable<Issue> {
  return run.candidates.search(issues, {
    situation: "retry",
    most: ISSUERS_MAX,
    what: "requests that may issue a credential",
    idOf: ({ issuer }) => `a second credential from ${issuer.name}`,
  });
}

function namesUser({ issuer, tokens }: Issue): boolean {
  return storedUserIn(issuer) !== undefined || subjectIn(String(tokens.map(({ value }) => value))) !== undefined;
}

function whyNotRepeated({ plays }: JourneyRoute, { issuer }: Issue): string | undefined {
  return issuer.answer === "untested" ? UNTESTED : plays.losesMemory ? IN_MEMORY : undefined;
}

async function secondFrom(route: JourneyRoute, issue: Issue): Promise<FixedRequest | Unplayed> {
  const { request, plays, comparison } = route;
  const obstacle = whyNotRepeated(route, issue);
  if (obstacle !== undefined) return obstacle;
  const { issued } = await reissue(route, issue, AFTER_SIGN_IN, request.after);
  if (issued === undefined) return NOT_ISSUED;
  const old = issue.tokens.map(({ value }) => value);
  if (String(issued.values) === String(old)) return ONE_CREDENTIAL;
  await plays.keepAs(AFTER_SIGN_IN);
  const second = copyOf(request, SECOND_CREDENTIAL, issued.request.request);
  const [was, is] = [subjectIn(String(old)), subjectIn(String(issued.values))];
  if (was !== is) return NEW_USER;
  const ownership = namesUser(issue) ? "same" : await ownershipIn(route, issue);
  if (ownership === "refused") return NOT_ACCEPTED;
  if (ownership === "other") return NEW_USER;
  if (ownership === "same" && !issue.isInField) return second;
  const effects = await effectsOf(route, [join(route, issued.request)], { story: AFTER_SIGN_IN });
  // A credential in a field is a part of the payload, and a service may refuse a key with another payload.
  if (effects === undefined) return NOT_ACCEPTED;
  // If the retry does not run again, the key does not depend on the credential, whoever owns that.
  return ownership === "same" || comparison.isEqual(effects, []) ? second : NEW_USER;
}

const knownOwnerships = onceFor((_: JourneyRoute["run"]) => new Map<string, Ownership | "refused">());

/**
 * Gets a new credential, and sends the request with it from the state before the recorded one. The rows that it writes
 * show whether both credentials belong to one user.
 */
async function ownershipIn(route: JourneyRoute, issue: Issue): Promise<Ownership | "refused"> {
  const { request, plays, checkpoints, run } = route;
  const known = knownOwnerships(run).get(issue.issuer.name);
  if (known !== undefined) return known;
  const { play, issued } = await reissue(route, issue, EXPERIMENT, request.before);
  let found: Ownership | "refused" = "refused";
  if (issued !== undefined) {
    const before = await plays.keepAs(EXPERIMENT);
    await play.send([join(route, issued.request)], 0);
    const repeat = { values: issued.values, before, settled: await plays.keepAs(EXPERIMENT) };
    if (play.open.length === 0) found = ownershipOf({ request, all: route.all, records: run.records }, issue, repeat);
  }
  checkpoints.delete(EXPERIMENT);
  knownOwnerships(run).set(issue.issuer.name, found);
  return found;
}

async function reissue(
  route: JourneyRoute,
  issue: Issue,
  story: string,
  from: Checkpoint,
): Promise<{ play: Play; issued?: Reissued }> {
  const { request, plays, checkpoints } = route;
  await sleep(Math.min(TOKEN_CLOCK_MS, Math.max(0, issue.issuer.settled.atMs + TOKEN_CLOCK_MS - Date.now())));
  checkpoints.set(story, from);
  const member = join(route, issue.issuer);
  const play = await plays.send(sequenceTrial("clean", [member], { story }), (one) => one.send([member], 0));
  const [outcome] = play.outcomes;
  if (outcome?.kind !== "responded" || play.open.length > 0) return { play };
  const values = issue.tokens.flatMap(({ source }) => valueIn(replyOf(outcome), source) || []);
  if (values.length < issue.tokens.length) return { play };
  return { play, issued: { values, request: copyOf(request, EXPERIMENT, withTokens(request, issue, values)) } };
}
