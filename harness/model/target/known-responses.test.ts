import { expect, test } from "vitest";
import { smallTarget } from "../../dev/testing/plan-contexts.ts";
import { KnownResponses } from "./known-responses.ts";
import type { Outcome } from "./operation.ts";
import { operation } from "./target-operation.ts";

const got = (status: number, text: string) => ({ kind: "responded", status, headers: {}, body: { text } }) as Outcome;
const invoice = (id: number, state: string) => got(200, `{"id":${id},"state":"${state}"}`);
const page = (status: number, words: string) => got(status, `${"<p>menu</p>".repeat(100)}${words}`);

function learned(repeatOf: (id: number) => Outcome, firstOf = (id: number) => invoice(id, "paid")): KnownResponses {
  const responses = new KnownResponses(smallTarget.contract, operation.parse({ request: { path: "/pay" } }));
  responses.learn([1, 2].map(firstOf), [1, 2].map(repeatOf));
  return responses;
}

test("the refusal that a clean repeat gets promises the effect, and another refusal does not", () => {
  const responses = learned((id) => got(409, `{"error":"invoice ${id} is paid"}`));
  expect(responses.promisesEffect(got(409, '{"error":"invoice 77 is paid"}'))).toBe(true);
  expect(responses.isAccepted(got(409, '{"error":"invoice 77 is being paid"}'))).toBe(false);
});

test("the present state promises the effect only if it is the final one", () => {
  const responses = learned((id) => invoice(id, "paid"));
  expect(responses.promisesEffect(invoice(77, "paid"))).toBe(true);
  expect(responses.promisesEffect(invoice(77, "paying"))).toBe(false);
});

test("a redirect and a long page promise nothing", () => {
  const redirect = got(303, "");
  expect(learned(() => redirect).isAccepted(redirect)).toBe(true);
  expect(learned(() => redirect).promisesEffect(redirect)).toBe(false);
  const paid = () => page(200, "paid");
  expect(learned(paid, paid).promisesEffect(page(200, "paying"))).toBe(false);
  expect(learned(() => page(409, "paid")).saysDone(page(409, "payment in progress"))).toBe(false);
});

test("a server error never means done", () => {
  expect(learned(() => got(500, "")).isAccepted(got(500, ""))).toBe(false);
});

test("a loser of a race may get the status of a winner", () => {
  const sentTo = (location: string) => ({ ...got(303, ""), headers: { location } }) as Outcome;
  const winning = (...wins: Outcome[]) => {
    const responses = new KnownResponses(smallTarget.contract, operation.parse({ request: { path: "/book" } }));
    responses.learnWins(wins);
    return (outcome: Outcome) => responses.isAccepted(outcome);
  };
  const bodies = ['{"ok":true,"error":null,"errors":[],"soldOut":true}', '{"ok":false}', '{"error":"full"}'];
  expect(bodies.map((text) => got(200, text)).map(winning(got(200, '{"ok":true}')))).toEqual([true, false, false]);
  const pages = ["/bookings/QXZ?new=1", "/shows/7", "/bookings/9?error=full"].map(sentTo);
  expect(pages.map(winning(sentTo("/bookings/1"), sentTo("/bookings/2")))).toEqual([true, false, false]);
});

test("a 202 is a success only if a clean request gets one", () => {
  const processing = got(202, '{"state":"processing"}');
  expect(learned((id) => invoice(id, "paid")).isAccepted(processing)).toBe(false);
  expect(learned(() => processing).isAccepted(processing)).toBe(true);
  expect(
    learned(
      () => got(409, "taken"),
      () => processing,
    ).isAccepted(processing),
  ).toBe(true);
});
