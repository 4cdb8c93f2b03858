import { expect, test } from "vitest";
import { responseFields } from "../../model/run/script-plan.ts";
import { upgradedScript } from "./plans.ts";

const PAGE =
  '<input type="hidden" name="user[token]" value="a.b"><meta name="csrf" content="c"><i name="csrf" value="d">';
const HEADERS: Readonly<Record<string, string>> = {
  "set-cookie": "my.sid=1; Path=/, sid=2; Expires=Thu, 01 Jan 2099 00:00:00 GMT",
  location: "/orders/17?step=2",
};

test.each([
  ["cookie/sid", PAGE, "2"],
  ["cookie/my.sid", PAGE, "1"],
  ["input/user[token]", PAGE, "a.b"],
  ["input/csrf", PAGE, "d"],
  ["location/2", PAGE, "17"],
  ["location/3", PAGE, "step=2"],
  ["", '"token"', "token"],
])("the pattern for the saved field %j finds the value that the field had", (saved, body, value) => {
  const request = { method: "GET", path: "/", headers: {}, saves: { saved } };
  const script = { secrets: [], keys: {}, names: {}, setup: [request], requests: [], steps: [], reads: [] };
  const [upgraded] = upgradedScript<Parameters<typeof upgradedScript>[0]>(script).setup;
  const { field = "", header } = upgraded?.takes?.["saved"] ?? {};
  expect(responseFields(body, HEADERS["set-cookie"], HEADERS["location"]).get(saved)).toBe(value);
  expect(new RegExp(field, "s").exec(header ? (HEADERS[header] ?? "") : body)?.[1]).toBe(value);
});
