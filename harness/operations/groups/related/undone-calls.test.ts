import { expect, test } from "vitest";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import type { BookedCall } from "./bookings.ts";
import { undoneCalls } from "./undone-calls.ts";

const [ANN, BEN, SHOW] = ["aaaaaaaaaaaa1", "bbbbbbbbbbbb2", "cccccccccccc3"];

/** Returns the routes of the calls that count in a race. `alone` has the calls of one request that runs alone. */
function standing(alone: Partial<SeenCall>[], race: Partial<SeenCall>[]): readonly string[] {
  const booked = [alone, race].map((calls, index) => {
    const trial = { sentCount: index + 1, marker: "", values: { show: SHOW } };
    const usual = { dependency: "pay", noun: "call", result: "executed", names: [], made: {} };
    return calls.map((call, at) => ({ trial, call: { ...usual, at, ...call } })) as unknown as BookedCall[];
  });
  const undone = undoneCalls(booked.flat());
  return (booked[1] ?? []).flatMap(({ call }) => (undone.has(call) ? [] : call.route));
}

test("Stripe's refund takes the loser's charge out of a race, unless a member refunds when it is alone", () => {
  const charge = (id: string) => ({ route: "charge", noun: "charge", made: { id } });
  const refund = { route: "refund", noun: "refund", made: { undoes: BEN } };
  const race = [charge(ANN), charge(BEN), refund];
  expect(standing([charge(ANN)], race)).toEqual(["charge"]);
  expect(standing([charge(BEN), refund], race)).toEqual(["charge", "charge", "refund"]);
});

test("without a preset, a refund needs the id of one charge, and a second refund stays", () => {
  const charge = (id: string) => ({ route: "charge", names: [SHOW], made: { names: id } });
  const refund = { route: "refund", names: [BEN] };
  expect(standing([charge(ANN)], [charge(ANN), charge(BEN), refund, refund])).toEqual(["charge", "refund"]);
  expect(standing([charge(ANN)], [charge(ANN), { route: "sorry", names: [SHOW] }])).toEqual(["charge", "sorry"]);
});
