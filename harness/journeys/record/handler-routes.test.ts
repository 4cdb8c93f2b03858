import { expect, test } from "vitest";
import { exactRequest } from "../../http/actions/request/exact-request.ts";
import { tableOf } from "../../model/run/table-state.ts";
import type { ObservedStep } from "../plans/route-plans.ts";
import { withNames } from "./request-names.ts";
import { routeNamerFor } from "./suite/suite-routes.ts";
import { useOf } from "./suite/ways.ts";

function stateOf(words: readonly string[], table = "words") {
  const rows = words.map((word, at) => ({ id: String(at), word }));
  return {
    atMs: 0,
    states: [{ tables: new Map([[table, tableOf(rows, ["id"])]]), counters: new Map(), hidden: null }],
  };
}

/** `line` is a method, a path, and a JSON body. `work` lists statements by verb and table. */
function sent(line: string, work: string, { had = [] as string[], stores = [] as string[], status = 200 } = {}) {
  const [method = "", path = "", body = ""] = line.split(" ");
  const steps = work.split(", ").map((name): ObservedStep => {
    const [verb, place = ""] = name.split(" ");
    const kind = verb === "select" ? "read" : "write";
    return { at: { kind, place, statement: { name, nth: 1 } }, tables: [place], isDurable: true };
  });
  return {
    request: exactRequest(method, path, [["content-type", "application/json"]], Buffer.from(body)),
    outcome: { kind: "responded", status, headers: {}, body: { text: "", bytes: 0 } } as const,
    before: stateOf(had),
    settled: stateOf([...had, ...stores]),
    steps,
    way: work,
    pathTokens: [] as string[],
  };
}

function routesOf(all: readonly ReturnType<typeof sent>[], file: Parameters<typeof withNames>[1] = {}): string {
  return [...new Set(withNames(all, file).map(({ route }) => route))].join(", ");
}

const SAVE = sent("POST /json?func=save&lang=en", "insert invoices");
const FUNCTIONS = [
  SAVE,
  sent("POST /json?func=void&lang=de", "update invoices"),
  sent("GET /json?func=next", "select invoices"),
];
const GAME = [
  sent("POST /game/ClaimDailyLoginReward", "update players gold"),
  sent("POST /game/BuyVIPPass", "update players vip"),
];
const SCRIPT = [
  sent("POST /index.php?route=wallet/deposit", "select sessions, insert deposits, update wallets"),
  sent("POST /index.php?route=order/refund", "select sessions, insert refunds, update wallets"),
];
const PAGES = [
  sent('POST /graphql {"query":"mutation{pages{create(path:1){id}}}"}', "insert pages"),
  sent('POST /graphql {"query":"mutation($id:Int){pages{gone:delete(id:$id){id}}}"}', "delete pages"),
];

test.each([
  ["POST /graphql pages create, POST /graphql pages delete", PAGES],
  ["POST /json save, POST /json void, GET /json next", FUNCTIONS],
  ["POST /index.php wallet/deposit, POST /index.php order/refund", SCRIPT],
  ["POST /a up, POST /a down", [sent("POST /a?p=up", "update sums plus"), sent("POST /a?p=down", "update sums minus")]],
  ["POST /a /add, POST /a /pay", [sent("POST /a?/add", "insert items"), sent("POST /a?/pay", "update items")]],
  [
    "POST /a add, POST /a pay|now, POST /a view",
    [
      sent("POST /a?r=add", "insert items"),
      sent("POST /a?r=pay%7Cnow", "update items"),
      sent("POST /a?r=view", "insert visits", { had: ["view"] }),
    ],
  ],
  [
    "POST /a order, POST /a paid",
    [sent("POST /a?r=order", "insert orders"), sent('POST /a?r=paid {"event_id":"e1"}', "update orders")],
  ],
  [
    "POST /a deposit, POST /a refund",
    [
      sent('POST /a {"page":"deposit"}', "select sessions, insert deposits, update wallets plus"),
      sent('POST /a {"page":"refund"}', "select sessions, insert refunds, update wallets back"),
    ],
  ],
  ["POST /game/ClaimDailyLoginReward, POST /game/BuyVIPPass", GAME],
  [
    "POST /a pay, POST /a ship",
    [sent('POST /a {"op":"pay"}', "update orders"), sent('POST /a {"op":"ship"}', "update orders, insert parcels")],
  ],
  [
    "POST /a tallenna, POST /a lähetä",
    [sent("POST /a?t=tallenna", "insert drafts"), sent("POST /a?t=l%C3%A4het%C3%A4", "insert mails")],
  ],
  [
    "POST /a note, POST /a tag",
    ["note", "tag"].map((one) => ({ ...sent(`POST /a?do=${one}`, ""), steps: [], settled: stateOf(["x"], one) })),
  ],
])("other handlers get the routes %s, also in a suite", (routes, all) => {
  expect(routesOf(all)).toBe(routes);
  const ofSuite = all.map((one) => ({ ...one, inSuite: { ...routeNamerFor([])(one.request), sequence: 0 } }));
  expect(routesOf(ofSuite)).toBe(routes);
});

test.each([
  ["a user", [sent("POST /a?as=ann", "insert cars", { had: ["ann"] }), sent("POST /a?as=bob", "insert rides")]],
  ["an id", [sent("POST /a/x7", "insert cars"), sent("POST /a/x8", "insert rides")]],
  [
    "a slug",
    [
      sent("PUT /a/MyVeryFirstPage", "insert pages", { stores: ["MyVeryFirstPage"] }),
      sent("PUT /a/MyVeryLastPage", "update pages"),
    ],
  ],
  ["a tenant", [sent("POST /a?t=acme", "insert acme.orders"), sent("POST /a?t=globex", "insert globex.orders")]],
  [
    "a branch",
    [
      sent('POST /a {"method":"card"}', "update orders, insert charges"),
      sent('POST /a {"method":"wallet"}', "update orders, update wallets"),
    ],
  ],
  [
    "a stored action",
    [
      sent("POST /a?action=up", "insert votes", { stores: ["up"] }),
      sent("POST /a?action=down", "update votes", { stores: ["down"] }),
    ],
  ],
  ["an option", [sent("POST /a?mail=no", "insert cars"), sent("POST /a?mail=yes", "insert cars, insert mails")]],
  [
    "a stored value in the query",
    [
      sent("POST /a?lang=en", "insert users", { stores: ["en"] }),
      sent("POST /a?lang=de", "update users", { stores: ["de"] }),
    ],
  ],
  ["the topic of an event", [sent("POST /ipn?topic=pay", "insert pays"), sent("POST /ipn?topic=plan", "insert plans")]],
  ["equal work", [SAVE, sent("POST /json?func=store", "insert invoices")]],
  ["a refusal", [SAVE, sent("POST /json?func=nope", "select users", { status: 404 })]],
  ["an order of rows", [sent("GET /a?sort=name", "select cars name"), sent("GET /a?sort=age", "select cars age")]],
  [
    "an event",
    [
      sent('POST /hooks {"action":"opened"}', "insert issues"),
      sent('POST /hooks {"action":"starred"}', "insert stars"),
    ],
  ],
  ["a secret", GAME.map((one) => ({ ...one, pathTokens: ["ClaimDailyLoginReward", "BuyVIPPass"] }))],
])("%s splits no route", (_, all) => expect(routesOf(all)).not.toContain(","));

test("a route keeps the name that a snapshot, an answer, or a known failure has", () => {
  expect(routesOf(FUNCTIONS, { saved: { "post /json": [] } })).toBe("POST /json, GET /json");
  expect(routesOf(FUNCTIONS, { failingRoutes: ["POST /json"] })).toBe("POST /json, GET /json");
  expect(routesOf(GAME, { routes: { "POST /game/{name}": "once" } })).toBe("POST /game/:id");
  expect(routesOf(PAGES, { routes: { "POST /graphql pages": "once" } })).toBe("POST /graphql pages");
  expect(routesOf([SAVE], { saved: { "post /json save": [] } })).toBe("POST /json save");
});

test("`allowed` covers only the handler that its question showed, and `once` covers all", () => {
  const merged = "POST /index.php";
  const [deposit, refund] = [`${merged} wallet/deposit`, `${merged} order/refund`];
  const withAnswers = (routes: object, failingRoutes: string[] = []) =>
    routesOf(SCRIPT, { routes: { ...routes }, failingRoutes });
  expect(withAnswers({ [merged]: "once" })).toBe(merged);
  expect(withAnswers({ [merged]: "allowed" })).toBe(`${merged}, ${refund}`);
  expect(withAnswers({ [merged]: "allowed", [refund]: "once" })).toBe(`${merged}, ${refund}`);
  expect(withAnswers({ [deposit]: "allowed" })).toBe(`${deposit}, ${refund}`);
  expect(withAnswers({ [merged]: "allowed" }, [merged])).toBe(merged);
  const [line, again] = [merged.toLowerCase(), "runs-again"] as const;
  const accepted = { [line]: true } as const;
  expect(routesOf(SCRIPT, { accepted, saved: { [line]: [again] } })).toBe(`${merged}, ${refund}`);
  expect(routesOf(SCRIPT, { accepted, saved: { [line]: [again, "refused"] } })).toBe(merged);
});

test("a suite keeps requests of each handler, although they write the same table", () => {
  expect(new Set([...FUNCTIONS, ...GAME, ...PAGES].map(({ request }) => useOf(routeNamerFor([])(request)))).size).toBe(
    7,
  );
});
