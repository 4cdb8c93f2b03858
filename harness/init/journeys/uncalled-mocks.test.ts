import { expect, test } from "vitest";
import { dependenciesIn } from "../project/dependencies.ts";
import { withSharedMock } from "./uncalled-mocks.ts";

function givenWith(mocks: string) {
  const start = {
    env: Object.fromEntries(mocks.split(" ").map((name, at) => [`URL_${at}`, `\${dependency.${name}}`])),
  };
  return { name: "shop", caller: {}, directory: ".", place: { start, dependencies: dependenciesIn(start) } };
}

test("many uncalled addresses share a mock, while called, named, and built-in mocks stay", () => {
  const { place } = withSharedMock(givenWith("bank tax smtp a b c d e"), [{ dependency: "bank" }], ["tax"]);
  expect(place).toEqual(givenWith("bank tax smtp others others others others others").place);
  expect(withSharedMock(givenWith("a b"), [])).toEqual(givenWith("a b"));
});
