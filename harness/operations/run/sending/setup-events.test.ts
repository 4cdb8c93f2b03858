import { expect, test } from "vitest";
import type { sendOnce } from "../../../http/burst/send-once.ts";
import { NewsFeed } from "../../../service/mocks/news-feed.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import { SetupEvents } from "./setup-events.ts";

/** Sends one setup request for each try, which may open a Checkout Session. Returns the sessions that get paid. */
async function paidIn(tries: readonly (readonly [status: number, session?: string])[]): Promise<readonly string[]> {
  const [feed, left] = [new NewsFeed(), [...tries]];
  const paid: string[] = [];
  const service = async () => {
    const [status, session] = left.shift() ?? [];
    const pay = () => {
      paid.push(session ?? "");
      return null;
    };
    const payments = session === undefined ? [] : [{ clientSecret: null, pay, abandon: () => [], elsewhere: pay }];
    await feed.publish({ events: [], payments, sequels: [] }, {} as SeenCall);
    return { kind: "responded", status, headers: {}, body: { text: "{}" } };
  };
  const send = new SetupEvents(feed).after(
    service as unknown as typeof sendOnce,
    () => ({ callerHeaders: {} }) as never,
  );
  for (const _ of tries) await send(new URL("http://127.0.0.1"), {} as never, {} as never);
  return paid;
}

test("the customer pays the session of a failed try, if its retries open none", async () => {
  expect(await paidIn([[500, "first"], [500], [201], [201]])).toEqual(["first"]);
});

test("the customer pays only the new session, if the retry opens one", async () => {
  const tries = [[500, "first"], [201, "second"], [201]] as const;
  expect(await paidIn(tries)).toEqual(["second"]);
});
