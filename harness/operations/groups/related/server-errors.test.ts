import { expect, test } from "vitest";
import { errorsOfBursts } from "./server-errors.ts";

const trial = (kind: string, ...texts: readonly string[]) => ({
  plan: { kind },
  errors: texts.map((text) => ({ status: 500, body: { text } })),
});

test("the server errors of bursts are counted, and a page is named by its title", () => {
  const burst = trial("at-once", "<html><title>Locked\n  at /pay</title><body>", "other");
  expect(errorsOfBursts([burst, trial("fault", "injected")])).toEqual([
    expect.stringContaining("2 server errors without a fault, such as 500 Locked at /pay."),
  ]);
});

test("an error of a fault, of an interleaving, or of any repeat is not blamed on a burst", () => {
  expect(errorsOfBursts([trial("fault", "x"), trial("interleaving", "x")])).toEqual([]);
  expect(errorsOfBursts([trial("repeat", "x"), trial("at-once", "x")])).toEqual([]);
});
