import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { leavesIn } from "../../http/samples/sample.ts";
import { recorded } from "../../journeys/recordings/recorded.ts";
import { spellingsOf } from "../../model/target/payload.ts";
import { formText, formValue } from "../../model/target/payload-form.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { withBody } from "./given-request.ts";

const given = (body: string) => withBody({ method: "POST", path: "/", headers: {}, body: "" }, body);
const saved = (body: string) => recorded({ method: "POST", url: "/", headers: [], body });

test.each(["a=1&b=2&a=3&a=3", "a[]=1", "a[][x]=1&a[][y]=2&a[][x]=3", "a[0]=1&a[1]=2", "b=1&a#2=1"])(
  "the form %s is sent as it was given or recorded",
  (form) => {
    for (const { body } of [given(form), saved(form).request]) expect(decodeURIComponent(formText(body))).toBe(form);
  },
);

test("a pointer finds a repeated field, and another order of such fields is no spelling", () => {
  expect(formValue("a=1&a=2", "/a#2")).toBe("2");
  const operations = {
    list: { request: { path: "/a", form: { a: 1, "a#2": 2 } } },
    plain: { request: { path: "/b", form: { a: 1, b: 2 } } },
  };
  const input = { name: "shop", urls: ["http://localhost:1"], operations };
  const { file, contract } = parseTarget(input, ".", (all) => new Failure("usage", JSON.stringify(all)));
  const names = Object.values(file.operations).map((one) => spellingsOf(one, contract).map(({ name }) => name));
  expect(names).toEqual([["spaced"], ["reordered", "spaced"]]);
});

test("a very deep request is refused, and a very deep response gives its other fields", () => {
  const deep = `{"id":1,"tree":${"[".repeat(20_000)}1${"]".repeat(20_000)}}`;
  expect(() => given(deep)).toThrow("more than 56 levels");
  expect(saved(deep).problem).toContain("more than 56 levels");
  const input = {
    name: "shop",
    urls: ["http://localhost:1"],
    operations: { a: { request: { path: "/", body: deep } } },
  };
  expect(() => parseTarget(input, ".", (all) => new Failure("usage", JSON.stringify(all)))).toThrow("1000 levels");
  expect(leavesIn(deep)).toEqual([{ pointer: "/id", value: 1 }]);
});
