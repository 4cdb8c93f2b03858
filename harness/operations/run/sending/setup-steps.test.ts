import { expect, onTestFinished, test } from "vitest";
import { Failure } from "../../../core/fail.ts";
import { serving } from "../../../dev/testing/stage.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { redacted, redactedHeaders, redactedOutcome } from "../../../model/target/secrets.ts";
import { NewsFeed } from "../../../service/mocks/news-feed.ts";
import { parseTarget } from "../../../target-file/target-file.ts";
import { returnRequest } from "./customer.ts";
import { SetupEvents } from "./setup-events.ts";
import { runSteps, type StepOptions } from "./setup-steps.ts";

type Pages = Readonly<Record<string, Readonly<Record<string, string>>>>;

const BACK = { method: "GET", path: "/thanks", headers: {}, body: "" };

/** Runs the steps at a server that responds to each path with these headers. */
async function run(setup: object, pages: Pages, more: Partial<StepOptions> = {}, onRequest = async (_: string) => {}) {
  const seen: string[] = [];
  const server = await serving(async (_, respond, { method, url = "", headers }) => {
    seen.push(`${method} ${url} ${headers.cookie ?? ""}`.trim());
    await onRequest(url);
    respond(pages[url] ?? {});
  });
  onTestFinished(() => server[Symbol.asyncDispose]() as Promise<void>);
  const request = { method: "POST", path: "/orders", body: { note: "${operation}" } };
  const file = { name: "shop", urls: [server.url.href], operations: { pay: { setup, request } } };
  const target = parseTarget(file, ".", (mistakes) => new Failure("usage", JSON.stringify(mistakes)));
  const values = await runSteps(target.file.operations["pay"]?.setup ?? {}, {
    target,
    url: server.url,
    place: "setup",
    secrets: [],
    timeoutMs: 60_000,
    tries: 1,
    signal: new AbortController().signal,
    given: {},
    callerHeaders: () => ({}),
    senderFor: () => null,
    ...more,
  });
  return { values, seen };
}

const step = (more: object = {}) => ({ request: { path: "/cart" }, ...more });

test("a step may end with a redirect, and later steps get none of its cookies", async () => {
  const pages = { "/cart": { status: "303", location: "/orders/7?pay=p9", "set-cookie": "cart=1" } };
  const setup = { id: step({ header: "location" }), pay: step({ header: "location", value: "pay=(\\w+)" }) };
  expect(await run(setup, pages)).toEqual({ values: { id: "7", pay: "p9" }, seen: ["POST /cart", "POST /cart"] });
});

test("one response can give several values", async () => {
  const pages = { "/cart": { status: "303", location: "/orders/7", "set-cookie": "cart=1" } };
  const setup = { id: step({ header: "location", more: { cart: { header: "set-cookie", value: "cart=(\\d)" } } }) };
  expect(await run(setup, pages)).toEqual({ values: { id: "7", cart: "1" }, seen: ["POST /cart"] });
});

test("a step follows redirects with their cookies, and has the last location", async () => {
  const { values, seen } = await run(
    { id: step({ follow: true, header: "location" }) },
    {
      "/cart": { status: "308", location: "cart/", "set-cookie": "a=1; Expires=Fri, 01 Jan 2100 00:00:00 GMT, b=2" },
      "/cart/": { status: "302", location: "/orders/7", "set-cookie": "b=gone; Max-Age=0" },
    },
  );
  expect(seen).toEqual(["POST /cart", "POST /cart/ a=1; b=2", "GET /orders/7 a=1"]);
  expect(values).toEqual({ id: "7" });
});

test("a step never follows a redirect to another server", async () => {
  let visits = 0;
  await using other = await serving((_, respond) => respond({ visits: String(++visits) }));
  const pages = { "/cart": { status: "302", location: `//${other.url.host}/pay/cs_1` } };
  const followed = await run({ id: step({ follow: true, header: "location" }) }, pages);
  expect(followed).toEqual({ values: { id: "cs_1" }, seen: ["POST /cart"] });
  await expect(run({ id: step({ value: "/id" }) }, pages)).rejects.toThrow(
    /found a redirect \(302\).*header: location/,
  );
  expect(visits).toBe(0);
});

test.each([
  [{}, { status: "308", location: "/cart/" }, /got 308 .*`follow: true`/],
  [{ follow: true }, { status: "302", location: "/cart" }, /endless redirects/],
  [{ header: "location", value: "id=(.+)" }, { location: "/7" }, /no match of id=\(\.\+\) in the header location/],
  [{ header: "location", value: "/id" }, {}, /found a pointer as value beside header/],
])("the step %j fails after %j", async (more, page, message) => {
  await expect(run({ id: step(more) }, { "/cart": page })).rejects.toThrow(message);
});

test("after a step that redirects to the payment, the customer returns with the cookies of the setup", async () => {
  const feed = new NewsFeed();
  const events = new SetupEvents(feed);
  const paid = { events: [], back: BACK, sequels: [] };
  const payments = [{ clientSecret: null, pay: () => paid, abandon: () => [], elsewhere: () => null }];
  const { seen } = await run(
    { cart: step(), pay: { request: { path: "/pay" } } },
    { "/cart": { "set-cookie": "cart=1" }, "/pay": { status: "303", location: "/stripe", "set-cookie": "order=7" } },
    { andThen: (send, cookies) => events.after(send, () => ({ cookies, callerHeaders: {} })) },
    async (path) => (path === "/pay" ? feed.publish({ events: [], payments, sequels: [] }, {} as never) : undefined),
  );
  expect(seen.at(-1)).toBe("GET /thanks cart=1; order=7");
});

test("the return page has the newest value of each cookie, and the history has none", () => {
  const session = "0123456789abcdefghij";
  const response = {
    kind: "responded",
    status: 303,
    headers: { "set-cookie": `sessionid=${session}; HttpOnly, cart=; Path=/, order=o-17` },
    body: { text: "" },
  } as unknown as Outcome;
  expect(JSON.stringify(redactedOutcome(response, []))).not.toMatch(/0123456789a|o-17/);
  const { headers } = returnRequest(BACK, {
    cookies: new Map(Object.entries({ cart: "1", user: "admin", shop: "north" })),
    callerHeaders: { Cookie: "user=alice" },
    request: { headers: { cookie: "sessionid=old; Path=/; HttpOnly, lang=de; SameSite=Lax" } },
    response,
  });
  expect(headers).toEqual({ cookie: `user=alice; shop=north; sessionid=${session}; lang=de; order=o-17` });
  expect(redactedHeaders(headers, {}, "alice", [])["cookie"]).toMatch(/^(\w+=\[(redacted|hash \w+)\](; |$)){5}$/);
  expect(redacted(`${session} o-17`, [])).toBe("[redacted] o-17");
});
