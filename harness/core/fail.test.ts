import { expect, test } from "vitest";
import { Failure, withGuess } from "./fail.ts";

test("a guess is replaced at its own place, also if the response of the service has the same words", () => {
  const cause = new Failure("not-ready", (guess) => `it got 500: no table, expected a 2xx${guess}`, {
    guess: ": no table",
  });
  const whole = new Failure("not-ready", (guess) => `POST /a: ${cause.wording(guess)}\nits log`, { cause });
  expect(whole.headline).toBe("POST /a: it got 500: no table, expected a 2xx: no table");
  expect(withGuess(whole, ": a mock").message).toBe("POST /a: it got 500: no table, expected a 2xx: a mock\nits log");
});
