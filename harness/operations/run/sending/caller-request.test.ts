import { expect, test } from "vitest";
import { responseValue } from "./caller-request.ts";

test("a response of null is JSON without fields", () => {
  expect(() => responseValue("null", "/0/id", "setup")).toThrow(/the response has no fields$/);
  expect(() => responseValue("<p>", "/0/id", "setup")).toThrow(/the response is not JSON/);
});
