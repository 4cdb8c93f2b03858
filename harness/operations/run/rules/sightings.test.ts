import { expect, test } from "vitest";
import { Sightings } from "./sightings.ts";

const seenIn = ({ unreported }: Sightings) => unreported.map(({ row, absentAt, seenAt }) => [row, absentAt, seenAt]);

test("a row keeps the time at which it turned up, also when its other values change", () => {
  const sightings = new Sightings();
  sightings.note([], 10, 11);
  sightings.note([{ id: 1, balance: -5 }], 20, 21);
  sightings.note(
    [
      { id: 2, balance: -5 },
      { id: 1, balance: -9 },
    ],
    30,
    31,
  );
  expect(seenIn(sightings)).toEqual([
    [{ id: 1, balance: -9 }, 10, 21],
    [{ id: 2, balance: -5 }, 20, 31],
  ]);
});

test("a second row that equals a reported one is new", () => {
  const sightings = new Sightings();
  sightings.note([{ wrong: 1 }], 10, 11);
  for (const one of sightings.unreported) one.isReported = true;
  sightings.note([{ wrong: 1 }, { wrong: 1 }], 20, 21);
  expect(seenIn(sightings)).toEqual([[{ wrong: 1 }, 10, 21]]);
});

test("a row that went away begins anew when it comes back", () => {
  const sightings = new Sightings();
  sightings.note([{ id: 1 }], 10, 11);
  sightings.note([], 20, 21);
  sightings.note([{ id: 1 }], 30, 31);
  expect([seenIn(sightings), sightings.gone?.seenAt]).toEqual([[[{ id: 1 }, 20, 31]], 11]);
});
