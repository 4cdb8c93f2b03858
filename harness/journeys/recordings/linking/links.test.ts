import { expect, test } from "vitest";
import { offersIn, type Reply, valueIn } from "../../../http/actions/offers.ts";
import { type RawRequest, recorded } from "../recorded.ts";
import { Linking } from "./linking.ts";
import { linkByScript, linksByName } from "./links.ts";
import { Secrets } from "./secrets.ts";
import { Names, type Step } from "./step.ts";

const STALE = "recorded-0123456789";
const hidden = (name: string, value: string): string => `<input type="hidden" name="${name}" value="${value}">`;

/** Returns the values that a replayed request takes from the responses in `pages`. `saved` is their recorded body. */
function taken(raw: Partial<RawRequest>, pages: readonly Partial<Reply>[], saved = ""): readonly (string | null)[] {
  const names = new Names();
  const steps = pages.map((page): Step => {
    const reply = { status: 200, headers: {}, body: "", ...page };
    const own = recorded({ method: "GET", url: "/", headers: [], body: "", reply: { ...reply, body: saved } });
    const { request } = own;
    return {
      recorded: own,
      request,
      links: [],
      reply,
      offers: offersIn(reply),
      recordedOffers: [],
      given: new Map(),
      names,
    };
  });
  const one = recorded({ method: "POST", url: "/orders", headers: [], body: "", ...raw });
  const known = { steps, secrets: new Secrets({ requests: [one] }), defaults: {}, guesses: new Map() };
  const { request, links } = new Linking(one, known, {});
  const text = JSON.stringify({ ...request, headers: { ...request.headers, cookie: "" } });
  return links
    .filter(({ name }) => text.includes(`\${${name}}`))
    .map(({ step, source }) => valueIn(step.reply, source));
}

test("a CSRF field whose page was not exported takes the token of the latest page", () => {
  const pages = ["old", "new"].map((value) => ({ body: hidden("_token", value) }));
  expect(taken({ body: [["_token", STALE]] }, [...pages, { headers: { "set-cookie": "XSRF-TOKEN=c" } }])).toEqual([
    "new",
  ]);
});

test("a CSRF header takes the value of its own name, or else that of a page", () => {
  const page = { body: `<meta name="csrf-param" content="p">${hidden("authenticity_token", "field")}` };
  const cookie = { headers: { "set-cookie": "csrftoken=cookie" } };
  expect(taken({ headers: [["X-CSRFToken", STALE]] }, [cookie, page])).toEqual(["cookie"]);
  expect(taken({ headers: [["X-CSRF", STALE]] }, [page, cookie])).toEqual(["field"]);
});

test("another hidden field is linked by its name only if its page was not exported, and its value looks random", () => {
  const pages = [{ body: hidden("nonce", "live") }];
  expect(taken({ body: [["nonce", STALE]] }, pages)).toEqual(["live"]);
  expect(taken({ body: [["nonce", STALE]] }, pages, "<p>")).toEqual([]);
  expect(taken({ body: [["nonce", "checkout"]] }, pages)).toEqual([]);
});

test("the id of a listed entry comes from the write that made it, unless a read had it first", () => {
  const names = new Names();
  const stepOf = (method: string, url: string, body: unknown): Step => {
    const reply = { status: 200, headers: {}, body: JSON.stringify(body) };
    const own = { ...recorded({ method, url, headers: [], body: "" }), captures: { userId: { value: "/0/id" } } };
    const offers = offersIn(reply);
    return {
      recorded: own,
      request: own.request,
      links: [],
      reply,
      offers,
      recordedOffers: [],
      given: new Map(),
      names,
    };
  };
  const write = stepOf("POST", "/users/register", { id: STALE });
  const list = stepOf("GET", "/users", [{ id: STALE }]);
  expect(linksByName({ kind: "field", name: "user_id", value: "" }, [write, list])[0]?.step).toBe(write);
  expect(linkByScript("userId", [write, list])?.step).toBe(write);
  expect(linkByScript("userId", [list, write])?.step).toBe(list);
});
