/**
 * Sends a burst for callers that log in. Like an OAuth client, it resends a request with a new token after a 401. Both
 * requests count as one attempt, because a refused token says nothing about the key.
 */
import { type BurstOptions, type BurstRequest, burst, type Completion } from "../../../http/burst/burst.ts";
import { urlOf } from "../../../http/burst/replica-url.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import { type CallerSessions, RENEWALS_MAX, refusesToken } from "./caller-sessions.ts";

export interface CallersRequest extends BurstRequest {
  /** The caller whose token the attempt carries, or null. */
  readonly login: string | null;
}

/** Gives a new token to each attempt that asks for one. It differs from the token of the other attempts. */
export async function withNewTokens(
  sessions: CallerSessions,
  built: readonly BuiltAttempt[],
): Promise<readonly BuiltAttempt[]> {
  const callers = new Set(built.flatMap(({ token, attempt }) => (token === "new" ? attempt.caller : [])));
  for (const caller of callers) await sessions.loginOf(caller)?.change();
  return built.map((one) =>
    one.token === "new" ? { ...one, request: sessions.withToken(one.attempt.caller, one.request) } : one,
  );
}

/** Like `burst`. Requests that got a 401 are resent together, so that they still race. */
export async function renewingBurst(
  sessions: CallerSessions,
  requests: readonly CallersRequest[],
  options: BurstOptions,
  onCompleted: (index: number, completion: Completion, renewals: number) => void,
): Promise<readonly Completion[]> {
  const completions: Completion[] = [];
  let open = requests.map((one, index) => ({ ...one, index }));
  for (let renewals = 0; open.length > 0; renewals += 1) {
    const refused: { readonly sent: (typeof open)[number]; readonly login: string; readonly end: () => void }[] = [];
    await burst(open, options, (place, completion) => {
      const sent = open[place];
      if (sent === undefined) return;
      completions[sent.index] = completion;
      const end = (): void => onCompleted(sent.index, completion, renewals);
      if (sent.login === null || !refusesToken(completion.outcome) || renewals === RENEWALS_MAX) end();
      else refused.push({ sent, login: sent.login, end });
    });
    const renewed = await Promise.all(
      refused.map(({ sent, login }) => sessions.renewAfter(login, sent.request, urlOf(options.urls, sent.replica))),
    );
    open = [];
    for (const [place, { sent, login, end }] of refused.entries()) {
      if (renewed[place]) open.push({ ...sent, request: sessions.withToken(login, sent.request) });
      else end();
    }
  }
  return completions;
}
