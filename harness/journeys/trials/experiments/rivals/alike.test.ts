import { expect, test } from "vitest";
import { sketchedRequests } from "../../../../dev/testing/recording-sketch.ts";
import { tableOf } from "../../../../model/run/table-state.ts";
import { distinctRequests } from "./alike.ts";
import { Recording } from "./recording.ts";

test("alike-rows spares further credits of a bulk transfer, but not its debit, and renumbers no row", () => {
  const stateWith = (credited: string, debited: string) => {
    const rows = [..."bcdefghijka"].map((id) => ({ id, balance: id === "a" ? debited : credited }));
    return { atMs: 0, states: [{ tables: new Map([["accounts", tableOf(rows, ["id"])]]), counters: new Map() }] };
  };
  const [sketch] = sketchedRequests([{ path: "/payroll" }]);
  const request = { ...sketch, before: stateWith("0", "90"), settled: stateWith("5", "40") };
  expect(new Recording([request]).rowsOf(request).map(({ id }) => id)).toEqual([..."bcdefghia"]);
});

test("alike-requests spares no late request that sets a new state, or moves a number the other way", () => {
  const all = sketchedRequests(
    Array.from({ length: 500 }, (_, at) => ({
      path: "/events",
      writes: { cards: { id: "1", status: at < 400 ? "open" : "frozen", spent: String(at === 450 ? 0 : at) } },
    })),
  );
  const kept = distinctRequests(all).map((one) => all.indexOf(one));
  expect([299, 300, 400, 401, 450, 499].filter((at) => kept.includes(at))).toEqual([299, 400, 450]);
});
