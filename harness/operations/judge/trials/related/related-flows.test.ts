import { expect, test } from "vitest";
import type {
  RelatedGroup,
  RelatedMeasure,
  RelatedTrait,
  RelatedTrial,
  TrialKind,
} from "../../../../model/run/related.ts";
import { relatedFootprints } from "./related-footprints.ts";

type Values = RelatedTrial["values"];
const MEMBERS = ["pay", "first", "second"];

/** `clean` has the state after the request, and after each of two events that report the same fact. */
function verdictOf(
  clean: readonly Values[],
  other?: readonly [TrialKind, Values],
  traits: RelatedTrait[] = [],
): string {
  const trialOf = (kind: TrialKind, sent: readonly string[], values: Values, index: number): RelatedTrial => ({
    reference: `${kind}-${index}`,
    kind,
    sent,
    words: sent.join(),
    refused: {},
    isUnfinished: false,
    values,
  });
  const trials = [
    ...[{}, ...clean].map((values, count) => trialOf("clean", MEMBERS.slice(0, count), values, count)),
    ...(other === undefined ? [] : [trialOf(other[0], MEMBERS, other[1], 0)]),
  ];
  const measureOf = (name: string): RelatedMeasure => {
    const [place = "", column] = name.split(".");
    const site = { source: place === "mails" ? "call" : "table", place } as const;
    if (column === undefined) return { ...site, kind: "count", traits: ["named", ...traits] };
    return { ...site, kind: place === "users" ? "step" : "value", column, traits: [] };
  };
  const names = trials.flatMap(({ values }) => Object.keys(values));
  const group: RelatedGroup = {
    name: "pay",
    kind: "inOrder",
    members: MEMBERS,
    trials,
    isQuiet: true,
    ignoredFields: null,
    tables: [],
    dependencies: [],
    queries: [],
    omitted: [],
    obstacles: [],
    rules: { count: [], ignore: [], queried: [], records: [] },
    measures: Object.fromEntries(names.map((name) => [name, measureOf(name)])),
    sameFacts: [
      ["pay", "first"],
      ["pay", "second"],
      ["first", "second"],
    ],
  };
  const wrong = [...relatedFootprints([group]).tallies.values()].flat().filter(({ least }) => least !== 1);
  const proof = wrong.find(({ isProof }) => isProof);
  return proof ? (proof.least > 1 ? "twice" : "lost") : wrong.length > 0 ? "question" : "fine";
}

const rows = (table: string, column: string, ...texts: string[]): Values => ({
  [table]: texts.length,
  [`${table}.${column}`]: texts.toSorted().join(", "),
});
const credits = (count: number): Values => ({ credits: count, "credits.amount": 900 * count });
const order = (status: string, more: Values = {}): Values => ({ ...rows("orders", "status", status), ...more });

test("two messages about one fact must not add the same thing in the clean order", () => {
  expect(verdictOf([{}, credits(1), credits(1)])).toBe("fine");
  expect(verdictOf([{}, credits(1), credits(2)], undefined, ["message-id", "substance"])).toBe("twice");
  expect(verdictOf([{ "users.balance": -30 }, { "users.balance": -60 }, { "users.balance": -60 }])).toBe("twice");
  expect(verdictOf([{}, rows("mails", "texts", "a"), rows("mails", "texts", "a", "a")])).toBe("twice");
});

test("they may add different things, and count their versions", () => {
  expect(verdictOf([{}, rows("mails", "texts", "a"), rows("mails", "texts", "a", "b")])).toBe("fine");
  expect(verdictOf([1, 2, 3].map((version) => order("paid", { "orders.version": version })))).toBe("fine");
});

test("rows that differ in a text raise a question, unless the text only says who wrote them", () => {
  const twoRows = (column: string) => [{}, rows("entries", column, "a"), rows("entries", column, "a", "b")];
  expect(verdictOf(twoRows("kind"))).toBe("question");
  expect(verdictOf(twoRows("source"))).toBe("twice");
});

test("an amount that is added twice fails under any name, and its hash raises a question", () => {
  const wallet = (value: number | string): Values => ({ "orders.amount": 900, wallets: 1, "wallets.token": value });
  expect(verdictOf([{}, wallet(900), wallet(1800)])).toBe("twice");
  expect(verdictOf([{}, wallet("#00000001"), wallet("#00000002")])).toBe("question");
  expect(verdictOf([{}, wallet(1), wallet(2)])).toBe("question");
});

test("a seat with the id of its event looks like an inbox, so the owner is asked", () => {
  expect(verdictOf([{}, { seats: 1 }, { seats: 2 }], undefined, ["message-id", "substance"])).toBe("question");
});

test("another timing must end in the same state", () => {
  const clean = [order("open"), order("paid", credits(1)), order("paid", credits(1))];
  expect(verdictOf(clean, ["early", order("paid", credits(1))])).toBe("fine");
  expect(verdictOf(clean, ["early", order("open", credits(1))])).toBe("lost");
  expect(verdictOf(clean, ["order", order("paid")])).toBe("lost");
  expect(verdictOf(clean, ["at-once", order("paid", credits(2))])).toBe("twice");
});

test("a row may show which message made it, or have the wrong state", () => {
  const byApi = order("paid", { "orders.source": "api" });
  expect(verdictOf([byApi, byApi, byApi], ["early", order("paid", { "orders.source": "webhook" })])).toBe("question");
  expect(verdictOf([byApi, byApi, byApi], ["early", { ...byApi, ...order("open") }])).toBe("lost");
});

test("a skipped event may leave no history, but a repeated one may not", () => {
  const history = [["new"], ["new", "due"], ["new", "due", "paid"]].map((all) => rows("changes", "status", ...all));
  expect(verdictOf(history, ["order", rows("changes", "status", "new", "paid")])).toBe("fine");
  expect(verdictOf(history, ["repeat", rows("changes", "status", "new", "paid")])).toBe("question");
});
