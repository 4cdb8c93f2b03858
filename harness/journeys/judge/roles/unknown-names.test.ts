import { expect, test } from "vitest";
import { group, KEYED, row, set } from "../../../dev/testing/trial-sketch.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { routeQuestions } from "../repeat-question.ts";
import { bookingsIn } from "./bookings.ts";
import { moneyIn } from "./calls.ts";

test.each([
  ["stempel", [row("notizen")], 1],
  ["view_count", [], 1],
  ["note_count", [row("notizen")], 0],
])("a repeat that adds 1 to %s beside %j raises %i questions", (column, rows, count) => {
  const plays = {
    A200: [set(column, "5", "6"), ...rows],
    "A200 A200": [set(column, "5", "7"), ...rows, ...structuredClone(rows)],
  };
  expect(routeQuestions(group(plays, { repeat: { effect: "runs-again", status: 200 } }))).toHaveLength(count);
});

test("a booking is matched by its amount, and not by its running sum", () => {
  const changes = [set("stand", "1000", "1450"), row("buch", { wert: "450", danach: "1450" })];
  expect(bookingsIn(group({ A200: changes }, KEYED), changes)).toContainEqual({
    place: "buch",
    cells: { wert: "450" },
  });
});

test("a call may move money if it has a number that the request books", () => {
  const moneyWith = (cells: StateChange["cells"]) => {
    const change = { place: "POST /einzug at bank", kind: "call", cells } as const;
    return moneyIn(group({ A200: [row("buch", { wert: "450" }), change] }), { change, side: "extra" });
  };
  expect(moneyWith({ "body/wert": "450" })).toBe("named");
  expect(moneyWith({ "body/art": "2" })).toBeUndefined();
});
