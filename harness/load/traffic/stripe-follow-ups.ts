/**
 * Builds the messages that follow a successful request in a Stripe payment: the simulated customer pays, Stripe sends
 * webhook events, and the browser opens the return page.
 */

import type { Cookies } from "../../http/cookies.ts";
import { lowerCased } from "../../http/headers.ts";
import { textWithIds } from "../../model/run/name-index.ts";
import { formsOfKey } from "../../model/target/key-forms.ts";
import type { Headers, Responded } from "../../model/target/operation.ts";
import { signatureOf } from "../../model/target/signature.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { webhooksOf } from "../../model/target/target-dependencies.ts";
import { paidAfter, returnRequest } from "../../operations/run/sending/customer.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { PlainEvent } from "../../service/mocks/held-news.ts";
import { type FollowUp, type FollowUps, NO_FOLLOW_UPS } from "./follow-up.ts";

export const RETURN_PAGE = "the return page";

export interface Success {
  readonly marker: string | null;
  readonly key: string | null;
  readonly caller: string;
  /** A function, because the headers change when the caller's token is renewed. */
  callerHeaders(): Headers;
  /** The cookies from the operation's setup. */
  readonly cookies: Cookies;
  readonly request: { readonly headers: Headers };
  readonly response: Responded;
  /** The time of the success, from `Date.now()`. */
  readonly atMs: number;
}

export async function stripeFollowUps({ running, target }: Stage, success: Success): Promise<FollowUps> {
  const thread = running.dependencies?.thread;
  if (thread === undefined || webhooksOf(target.file).length === 0) return NO_FOLLOW_UPS;
  const { marker, key, caller, response, atMs } = success;
  const names = [marker ?? "", ...(key === null ? [] : formsOfKey(key))];
  const news = await thread.ask("take", { names, response: textWithIds(response), untilMs: atMs });
  const open = news.payments.map(({ clientSecret, number }) => ({
    clientSecret,
    pay: () => thread.ask("pay", number),
  }));
  const paid = (await Promise.all(paidAfter(response.body.text, open))).filter((one) => one !== null);
  const returns = paid.flatMap(({ back }): FollowUp | [] => {
    if (back === null) return [];
    const request = () => {
      const callerHeaders = success.callerHeaders();
      const headers = { ...lowerCased(callerHeaders), ...back.headers };
      return returnRequest({ ...back, headers }, { ...success, callerHeaders });
    };
    return { name: RETURN_PAGE, ids: [], caller, request };
  });
  const events = [news, ...paid].flatMap((one) => one.events);
  return { ordered: events.map((event) => followUpOf(event, target.file)), returns };
}

function followUpOf({ id, type, objectId, dependency, request }: PlainEvent, file: TargetFile): FollowUp {
  const secret = file.dependencies?.[dependency]?.webhook?.secret ?? "";
  const signature = () => signatureOf({ scheme: "stripe", secret }, id, request.body, Math.floor(Date.now() / 1000));
  return {
    name: type,
    ids: [id, objectId],
    caller: null,
    request: () => ({ ...request, headers: { ...request.headers, ...signature() } }),
  };
}
