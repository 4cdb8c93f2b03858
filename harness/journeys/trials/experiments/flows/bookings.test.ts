import { expect, test } from "vitest";
import type { Row } from "../../../../model/run/store-state.ts";
import { tableOf } from "../../../../model/run/table-state.ts";
import { type Booking, booksAsAlone, type Choice, differingColumns, doubledColumns } from "./bookings.ts";

type Write = readonly [place: string, id: string, after: Row, before?: Row];

function bookingOf(writes: readonly Write[], stored: Row = {}, given = ""): Booking {
  const rows = writes.map(([place, id, after, before]) => ({ place, id, after, before, table: tableOf([], ["id"]) }));
  return {
    rows,
    sent: [],
    wasGiven: (value) => value === given,
    hasCreated: () => false,
    choices: [],
    rowAt: () => stored,
  };
}

const order = (id: string, cells: Row = {}): Write => ["orders", id, { id, status: "paid", total: "900", ...cells }];
const card = (from: number, to: number): Write => ["cards", "7", { cents: String(to) }, { cents: String(from) }];
const seat = (from: string | null, to: string): Write => ["seats", "7", { user_id: to }, { user_id: from }];
const page = (version: number): Write => ["pages", "7", { version: String(version + 1) }, { version: String(version) }];
const held = (from: string | null, to: string): Write => ["seats", "7", { inhaber: to }, { inhaber: from }];
const mug = (stock: number, from: string[], to: string[]): Write => [
  "products",
  "mug",
  { stock: String(stock - 2), orders: JSON.stringify(to) },
  { stock: String(stock), orders: JSON.stringify(from) },
];
const choice = (chosen: string, ...offered: string[]): Choice => ({ chosen, offered });
const STRICT = { varies: () => false };

test.each<[string, readonly Write[], readonly Write[], boolean]>([
  ["a second equal order", [order("1")], [order("2")], true],
  [
    "a stock of -1 beside a longer list",
    [order("1"), mug(3, [], ["a1"])],
    [order("2"), mug(1, ["a1"], ["a1", "b2"])],
    true,
  ],
  ["a list that grows at its start", [mug(3, [], ["a1"])], [mug(1, ["a1"], ["b2", "a1"])], true],
  ["a list that gets another kind of item", [mug(3, [], ["sold"])], [mug(1, ["sold"], ["sold", "waiting"])], false],
  ["a seat that changes its holder's name", [held(null, "ann@a.de")], [held("ann@a.de", "bob@a.de")], true],
  [
    "a later time of the same step",
    [held(null, "2031-01-05 09:00:07")],
    [held("2031-01-05 09:00:07", "2031-01-05 09:00:08")],
    false,
  ],
  ["an order with the next number", [order("1", { number: "1" })], [order("2", { number: "2" })], true],
  ["an overdraft", [card(50, 10)], [card(10, -30)], true],
  ["a debit that stops at 0", [order("1"), card(50, 10)], [order("2"), card(10, 0)], true],
  ["a seat that changes its owner", [seat(null, "3")], [seat("3", "4")], true],
  ["a place on the waiting list", [order("1")], [order("2", { status: "waiting" })], false],
  ["a waiting list with numeric states", [order("1", { status: "1" })], [order("2", { status: "2" })], false],
  ["an order without the discount", [order("1")], [order("2", { total: "1000" })], false],
  ["an order that cancels the other", [order("1")], [order("2"), order("1", { status: "cancelled" })], false],
  ["an edit where the last writer wins", [page(1)], [page(2)], false],
])("whether %s is a second booking", (_, first, second, expected) => {
  expect(booksAsAlone(bookingOf(second), bookingOf(first), bookingOf(first), STRICT)).toBe(expected);
});

test.each<[string, readonly Write[], readonly Write[], boolean]>([
  ["an order with the next platz", [order("1", { platz: "1" })], [order("2", { platz: "2" })], true],
  [
    "a debit with another clerk",
    [order("1", { clerk: "Ann" }), card(50, 10)],
    [order("2", { clerk: "Bob" }), card(10, -30)],
    true,
  ],
  ["a counter that is named like a version", [page(1)], [page(2)], true],
  ["a place on the waiting list", [order("1")], [order("2", { status: "waiting" })], false],
  ["an order that leaves the coupon alone", [order("1"), card(1, 0)], [order("2", { total: "1000" })], false],
])("whether %s may be a second booking, which only asks", (_, first, second, expected) => {
  const books = (leeway = {}) =>
    booksAsAlone(bookingOf(second), bookingOf(first), bookingOf(first), { ...STRICT, ...leeway });
  expect([books(), books({ accepts: "all" })]).toEqual([false, expected]);
});

test("a column that differs in turn while both are served does not hide a second booking", () => {
  const [alone, next] = ["Ann", "Bob"].map((clerk, at) => bookingOf([order(String(at), { clerk })])) as [
    Booking,
    Booking,
  ];
  const own = differingColumns(next, alone);
  expect(own).toEqual(["orders.id", "orders.clerk"]);
  expect(booksAsAlone(next, alone, alone, { varies: (place, column) => own.includes(`${place}.${column}`) })).toBe(
    true,
  );
});

test("a flag that the other flow has set does not hide a second booking", () => {
  const alone = bookingOf([order("1"), ["coupons", "7", { used: "true" }, { used: "false" }]]);
  expect(booksAsAlone(bookingOf([order("2")], { used: "true" }), alone, alone, STRICT)).toBe(true);
});

test("in turn, a higher price is still a booking", () => {
  const [alone, dearer] = [bookingOf([order("1")]), bookingOf([order("2", { total: "1000" })])];
  expect(booksAsAlone(dearer, alone, alone, { ...STRICT, accepts: "numbers" })).toBe(true);
});

test("the order of the rows does not matter", () => {
  const items = (...codes: string[]): Booking => ({
    ...bookingOf(codes.map((code) => ["items", code, { code }])),
    sent: [{ kind: "path", name: "items", value: "tee" }],
  });
  expect(booksAsAlone(items("tee", "mug"), items("mug", "tee"), undefined, STRICT)).toBe(true);
});

test.each([
  ["invoice_no", "100", "101", "fails"],
  ["nummer", "100", "101", "fails"],
  ["starts", "2031-01-05 09:00:00", "2031-01-05 10:00:00", "fails"],
  ["company_id", "100", "100", "passes"],
  ["cart_id", "100", "101", "asks"],
  ["cart_id", "c-7f", "c-9a", "asks"],
  ["price", "100", "110", "asks"],
  ["preis", "100", "110", "asks"],
  ["base_version", "3", "4", "asks"],
  ["starts", "2031-01-05 09:00:07", "2031-01-05 09:00:08", "passes"],
])("two rows with the given %s %s, where the second has %s in turn: the route %s", (column, value, next, result) => {
  const [one, same, other] = [value, value, next].map((cell, at) =>
    bookingOf([order(String(at), { [column]: cell })], {}, value),
  ) as [Booking, Booking, Booking];
  const doubled = result === "passes" ? [] : [{ site: `orders.${column}`, isHandedOut: result === "fails" }];
  expect(doubledColumns([one, same], [one, other])).toEqual(doubled);
  expect(doubledColumns([one, other], [one, other])).toEqual([]);
});

test("an equal id that no client was given only asks, because a service may assign its agents in rotation", () => {
  const [one, same, other] = ["1", "1", "2"].map((agent_id, at) => bookingOf([order(String(at), { agent_id })])) as [
    Booking,
    Booking,
    Booking,
  ];
  expect(doubledColumns([one, same], [one, other])).toEqual([{ site: "orders.agent_id", isHandedOut: false }]);
});

test("two flows may pay the cart that one of them has created, but only if they have one user", () => {
  const payment = (id: string, cart: string) => bookingOf([order(id, { cart_id: cart })], {}, cart);
  const [one, same, other] = [payment("1", "70"), payment("2", "70"), payment("2", "71")];
  const creator = { ...same, hasCreated: (id: string) => id === "70" };
  expect(doubledColumns([one, creator], [one, other], true)).toEqual([]);
  expect(doubledColumns([one, creator], [one, other], false)).toHaveLength(1);
  expect(doubledColumns([one, same], [one, other], true)).toHaveLength(1);
});

test.each<[string, Choice, Choice, boolean]>([
  ["its list still offers it at another position", choice("1"), choice("2", "1", "2"), false],
  ["its list no longer offers it", choice("1"), choice("2", "2"), true],
  ["only the list for another field has it", choice("3"), choice("3", "1", "2", "3"), true],
  ["another field has the same value by chance", choice("1"), choice("1", "1", "2", "3"), true],
  ["another field has the next value by chance", choice("2"), choice("2", "1", "2", "3"), true],
])("whether two flows are wrong to store one value if %s", (_, interleaved, inTurn, isWrong) => {
  const ticket = (id: string, seat: string, ...choices: Choice[]) => ({ ...bookingOf([order(id, { seat })]), choices });
  const one = ticket("7", "1");
  const doubled = doubledColumns([one, ticket("8", "1", interleaved)], [one, ticket("8", "2", inTurn)]);
  expect(doubled.map(({ site }) => site)).toEqual(isWrong ? ["orders.seat"] : []);
});
