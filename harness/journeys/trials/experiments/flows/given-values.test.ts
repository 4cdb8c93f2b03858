import { expect, test } from "vitest";
import { exactRequest } from "../../../../http/actions/request/exact-request.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { choicesFor, chosenEntry, givenValue, signOfNoRoom, unlinkedOffer } from "./given-values.ts";

function responseOf(body: unknown): Responded {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  return { kind: "responded", status: 200, headers: {}, body: { text, bytes: text.length } };
}

test.each<[string, string, unknown, unknown, string | null | undefined]>([
  ["number", "1", { next: 1 }, { next: 2 }, "2"],
  ["number", "1", '<input value="1" name="number">', '<input value="2" name="number">', "2"],
  ["desk", "1", '<select name="desk"><option value="1">', '<select name="desk"><option value="2">', "2"],
  ["slot", "09:00", ["09:00", "10:00"], ["10:00"], "10:00"],
  ["slot", "09:00", ["09:00"], [], null],
  ["sku", "mug", [{ sku: "mug" }, { sku: "tee" }], [{ sku: "tee" }, { sku: "mug" }], "mug"],
  ["room", "1", { count: 1 }, { count: 2 }, undefined],
  ["customer_id", "1", { next: 1 }, { next: 2 }, undefined],
])("a client that took the %s %s from %j, and now gets %j, sends %s", (name, value, recorded, now, expected) => {
  const request = exactRequest("GET", "/form", [], Buffer.from(""));
  const use = { slot: { kind: "field", name, value }, recorded: value } as const;
  expect(givenValue({ route: "GET /form", request, response: responseOf(recorded) }, use, responseOf(now))).toBe(
    expected,
  );
});

test.each<[string, unknown, unknown, boolean | undefined]>([
  ["seatsLeft", 3, 0, true],
  ["seatsLeft", 3, 1, undefined],
  ["available", true, false, true],
  ["soldOut", false, true, true],
  ["canBook", true, false, true],
  ["canDelete", true, false, false],
  ["stock", 3, 0, false],
  ["status", "available", "SOLD_OUT", true],
  ["status", "free", "occupied", false],
  ["status", "open", "booked", false],
  ["status", "new", "open", undefined],
  ["status", "free", "free", undefined],
  ["bookedBy", null, "ann", false],
  ["ausgebucht", false, true, false],
  ["ausgebucht", false, false, undefined],
])("whether %s, going from %s to %s, stops a client or only raises a doubt", (name, was, now, isClear) => {
  const sign = signOfNoRoom(responseOf({ [name]: was }), responseOf({ [name]: now }), "POST /bookings");
  expect(sign?.isClear).toBe(isClear);
});

test.each<[unknown, unknown, string | undefined]>([
  [{ folgende: 1 }, { folgende: 2 }, "folgende"],
  [{ folgende: 1 }, { folgende: 1 }, undefined],
  [{ nummer: 1 }, { nummer: 2 }, undefined],
])("a client that sent the nummer 1 after %j, and now gets %j, may have copied %s", (recorded, now, expected) => {
  const request = exactRequest("GET", "/form", [], Buffer.from(""));
  const use = { slot: { kind: "field", name: "nummer", value: "1" }, recorded: "1" } as const;
  const giver = { route: "GET /form", request, response: responseOf(recorded) };
  expect(unlinkedOffer(giver, use, responseOf(now))).toBe(expected);
});

test("a client can choose among the values of a list, and not among other fields", () => {
  const request = exactRequest("GET", "/users", [], Buffer.from(""));
  const use = { slot: { kind: "field", name: "id", value: "4711" }, recorded: "4711" } as const;
  const choices = (recorded: unknown, now: unknown) =>
    choicesFor({ route: "GET /users", request, response: responseOf(recorded) }, use, responseOf(now));
  expect(choices({ list: [{ id: 4711 }] }, { list: [{ id: 2 }, { id: 1 }], id: 9 })).toEqual(["2", "1"]);
  expect(choices({ id: 4711 }, { id: 2 })).toEqual([]);
});

const nested = (free: readonly string[]) => ({
  rooms: ["amber", "birch"].map((room) => ({
    room,
    slots: free.filter((one) => one.startsWith(room)).map((one) => ({ slot: one.slice(-5) })),
  })),
});
const flat = (free: readonly string[]) => free.map((one) => ({ room: one.slice(0, 5), slot: one.slice(-5) }));
const FREE = ["amber 09:00", "amber 10:00", "birch 09:00", "birch 10:00"];

test.each<[string, readonly string[], string, readonly string[]]>([
  ["amber 09:00", FREE, "amber 09:00", ["09:00", "10:00"]],
  ["amber 09:00", FREE.slice(1), "amber 10:00", ["10:00"]],
  ["amber 09:00", FREE.slice(2), "birch 09:00", ["09:00", "10:00"]],
  ["birch 09:00", FREE.toSpliced(2, 1), "birch 10:00", ["10:00"]],
  ["amber 09:00", [], "null null", []],
])("a client that booked %s, and now sees %j, books %s", (booked, free, expected, slots) => {
  const request = exactRequest("GET", "/slots", [], Buffer.from(""));
  const useOf = (name: string, value: string) => ({ slot: { kind: "field", name, value }, recorded: value }) as const;
  const uses = [useOf("room", booked.slice(0, 5)), useOf("slot", booked.slice(-5))] as const;
  for (const listOf of [nested, flat]) {
    const [giver, now] = [
      { route: "GET /slots", request, response: responseOf(listOf(FREE)) },
      responseOf(listOf(free)),
    ];
    expect(uses.map((use) => String(givenValue(giver, use, now, uses))).join(" ")).toBe(expected);
    expect(choicesFor(giver, uses[1], now, uses)).toEqual(slots);
  }
});

test.each<[string, Record<string, string>, boolean | undefined]>([
  ["the chosen seat is booked", { A1: "booked", A2: "free" }, true],
  ["the chosen seat is booked, and has moved", { A2: "free", A1: "booked" }, true],
  ["another seat is booked", { A1: "free", A2: "booked" }, undefined],
  ["another seat is booked, and has moved", { A2: "booked", A1: "free" }, undefined],
])("whether a list of all seats stops a client if %s", (_, states, isClear) => {
  const listOf = (seats: object) => responseOf(Object.entries(seats).map(([seat, status]) => ({ seat, status })));
  const [response, now] = [listOf({ A1: "free", A2: "free" }), listOf(states)];
  const giver = { route: "GET /seats", request: exactRequest("GET", "/seats", [], Buffer.from("")), response };
  const use = { slot: { kind: "field", name: "seat", value: "A1" }, recorded: "A1" } as const;
  const entry = chosenEntry(giver, use, now, "A1");
  expect(signOfNoRoom(response, now, "POST /bookings", entry ? [entry] : [])?.isClear).toBe(isClear);
});
