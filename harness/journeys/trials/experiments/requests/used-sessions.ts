/**
 * Detects refusals that only a reused session causes. A copied request has the original's cookies and CSRF token. If
 * the first response ends that session, the copy is refused in sequence but accepted in a race, which would look like
 * an exceeded limit.
 */

import {
  bodyTextOf,
  changed,
  fieldsOf,
  headersOf,
  withReplaced,
} from "../../../../http/actions/request/exact-request.ts";
import { cookiesIn, cookiesSentIn } from "../../../../http/cookies.ts";
import { pageOf } from "../../../../model/target/known-responses.ts";
import { type HttpRequest, type Outcome, type Responded, withoutIds } from "../../../../model/target/operation.ts";
import { CSRF_NAME } from "../../../../model/text/secret-names.ts";
import { keepSecretsOf } from "../../../../service/recorded-secrets.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Start } from "../../../play/baselines/baselines.ts";
import type { Play } from "../../../play/play.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";

/** The minimum length of a session token. A shorter cookie value is probably a setting. */
const TOKEN_CHARACTERS_MIN = 8;
/** These statuses mean a bad session, whatever their body says. */
const BAD_SESSION_STATUSES = [401, 419, 440];
/** How much of the text before a token is used to locate the new token in another response. */
const CONTEXT_CHARACTERS = 16;

type Pair = readonly [first: string, second: string];

/**
 * Whether the second request is refused only because the first one ended their shared session.
 * If so, the report notes the skipped race.
 */
export async function isRefusedForSession(route: JourneyRoute, pair: Pair, start: Start = {}): Promise<boolean> {
  const { play } = await route.baselines.of(pair, start);
  const [[first, refusal], second] = [play.outcomes, route.requests.named(pair[1])];
  if (String(play.open) !== second.name || first?.kind !== "responded" || refusal?.kind !== "responded") return false;
  const tokens = usedTokensOf(second.request, first);
  if (!(await isLikeUnknownToken(route, second, tokens, refusal, start))) return false;
  const inOwnSession = (before: readonly string[]) => succeedsInOwnSession(route, before, second, tokens, start);
  // If the second request works alone in a fresh session, but not after the first, a real limit refuses it too.
  if (!(await inOwnSession([pair[0]])) && (await inOwnSession([]))) return false;
  route.run.omitted.add(
    `${route.run.facts.route} did not race with another request of its session, because its response ends that session`,
  );
  return true;
}

/** Lists the tokens that the request may have used up: the cookies that its response replaces, and its CSRF tokens. */
function usedTokensOf(request: HttpRequest, { headers }: Responded): readonly string[] {
  const set = cookiesIn(headers);
  const cookies = [...cookiesSentIn(request.headers)].filter(([name, value]) => (set.get(name) ?? value) !== value);
  const ofForms = [...fieldsOf(request), ...headersOf(request)].filter(([name]) => {
    const word = name.slice(name.lastIndexOf("/") + 1);
    return CSRF_NAME.test(word) || (cookies.length > 0 && /nonce$/i.test(word));
  });
  const values = [...cookies, ...ofForms].map(([, value]) => value);
  return [...new Set(values)].filter(({ length }) => length >= TOKEN_CHARACTERS_MIN);
}

/**
 * Whether corrupting one of the request's tokens causes the same refusal,
 * which shows that the refusal is about the session.
 */
async function isLikeUnknownToken(
  route: JourneyRoute,
  one: FixedRequest,
  tokens: readonly string[],
  refusal: Responded,
  start: Start,
): Promise<boolean> {
  for (const token of tokens) {
    const at = Math.floor(token.length / 2);
    const unknown = `${token.slice(0, at)}${token[at] === "0" ? "1" : "0"}${token.slice(at + 1)}`;
    const { outcomes } = await route.plays.send(sequenceTrial("clean", [], start), (play) =>
      sendWith(route, play, one, "with an unknown session", new Map([[token, unknown]])),
    );
    if (isSameRefusal(outcomes[0], refusal)) return true;
  }
  return false;
}

function isSameRefusal(one: Outcome | undefined, other: Responded): boolean {
  if (one?.kind !== "responded" || one.status !== other.status || pageOf(one) !== pageOf(other)) return false;
  return BAD_SESSION_STATUSES.includes(one.status) || withoutIds(one.body.text) === withoutIds(other.body.text);
}

/**
 * Whether the request succeeds with fresh tokens, after the requests in `before`.
 * It gets the tokens by resending the requests that issued the old ones.
 */
async function succeedsInOwnSession(
  route: JourneyRoute,
  before: readonly string[],
  one: FixedRequest,
  tokens: readonly string[],
  start: Start,
): Promise<boolean> {
  const earlier = route.all.slice(0, route.all.indexOf(route.request));
  const sources = tokens.map((token) => earlier.findLast(({ response }) => renewedIn(response, response, token)));
  const { end } = await route.plays.send(sequenceTrial("clean", [], start), async (play) => {
    const renewed = new Map<string, string>();
    for (const member of before) await play.send([member], 0);
    for (const source of earlier.filter((other) => sources.includes(other))) {
      const outcome = await sendWith(route, play, source, "for a new session", renewed);
      for (const token of tokens) {
        const value = outcome?.kind === "responded" && renewedIn(outcome, source.response, token);
        if (value) renewed.set(token, value);
      }
    }
    await sendWith(route, play, one, "in a new session", renewed);
  });
  return end.responses.at(-1)?.reading === "success";
}

/**
 * Reads the new token from a response, in the cookie, header,
 * or body position where the recorded response had the old one.
 */
function renewedIn({ headers, body }: Responded, recorded: Responded, token: string): string | undefined {
  const [cookie] = [...cookiesIn(recorded.headers)].find(([, value]) => value === token) ?? [];
  if (cookie !== undefined) return cookiesIn(headers).get(cookie);
  const [header] = Object.entries(recorded.headers).find(([, value]) => value === token) ?? [];
  if (header !== undefined) return headers[header];
  const at = recorded.body.text.indexOf(token);
  if (at <= 0) return undefined;
  const context = recorded.body.text.slice(Math.max(0, at - CONTEXT_CHARACTERS), at);
  return body.text.split(context)[1]?.match(/^[\w%+/=.~:-]+/)?.[0];
}

async function sendWith(
  { requests }: JourneyRoute,
  play: Play,
  one: FixedRequest,
  words: string,
  tokens: ReadonlyMap<string, string>,
): Promise<Outcome | undefined> {
  const request = [...tokens].reduce((old, [from, to]) => withToken(old, from, to), one.request);
  keepSecretsOf({ url: request.path, body: bodyTextOf(request) });
  const name = `${one.name} ${words}`;
  requests.set(name, { ...one, name, request });
  await play.send([name], 0);
  return play.outcomes.at(-1);
}

function withToken(request: HttpRequest, from: string, to: string): HttpRequest {
  const headers = headersOf(request).map(
    ([name, value]) => [name, /^cookie$/i.test(name) ? value.replaceAll(from, () => to) : value] as const,
  );
  return withReplaced(changed(request, { headers }), from, to);
}
