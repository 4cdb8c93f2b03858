import { expect, test } from "vitest";
import { sameSteadyBody, valuesIn } from "../../model/run/response-values.ts";
import { redactedOutcome } from "../../model/target/secrets.ts";
import { ResponseReader } from "./response-reader.ts";

function recorded(document: object) {
  const reader = new ResponseReader();
  reader.add(Buffer.from(JSON.stringify(document)));
  const outcome = redactedOutcome(reader.outcome(201, {}), ["Zq7Lw2Xv"]);
  return outcome.kind === "responded" ? outcome.body : expect.unreachable();
}

const many = Array.from({ length: 5_000 }, (_, at) => [`field${at}`, at] as const);

test.each([
  ["a long text", { terms: "x".repeat(50_000) }],
  ["a long list", { items: many }],
  ["many fields", Object.fromEntries(many)],
])("an id after %s is recorded, and a secret is not", (_, bulk) => {
  const body = recorded({ order: { ...bulk, id: "o_1" }, token: "Zq7Lw2Xv" });
  expect(valuesIn(body).get("/order/id")).toBe("o_1");
  expect(JSON.stringify(body)).not.toContain("Zq7Lw2Xv");
});

test("a volatile field hides no difference in the part that an outline omits", () => {
  const bodyOf = (ray: number, last: number) => recorded({ items: [...many, last], meta: { ray } });
  expect(sameSteadyBody(bodyOf(1, 0), bodyOf(2, 0), ["/meta/ray"])).toBe(true);
  expect(sameSteadyBody(bodyOf(1, 0), bodyOf(2, 1), ["/meta/ray"])).toBe(false);
});
