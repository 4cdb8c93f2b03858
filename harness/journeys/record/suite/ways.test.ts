import { expect, test } from "vitest";
import type { SuiteRequest } from "./harvest.ts";
import { chosenWays } from "./ways.ts";

function request(route: string, changed: string[], ...replaced: string[]): SuiteRequest {
  const [method = "", path = ""] = route.split(" ");
  const rows = { tables: {}, counters: {} };
  return {
    route,
    alias: route,
    response: { status: 200, headers: {}, body: "" },
    method,
    path,
    headers: [],
    body: "",
    status: 200,
    atMs: 0,
    rows,
    changed,
    replaced,
  };
}

test("a route has one way for each set of tables, and a request without mocks comes first", () => {
  const [mocked, plain] = [request("POST /sales", ["sales"], "mocks debit"), request("POST /sales", ["sales"])];
  const wider = request("POST /sales", ["members", "sales"]);
  expect(chosenWays([mocked, request("POST /sales", []), plain, wider]).ways).toEqual([[wider], [plain, mocked]]);
});

test("a table that most pages write makes no further way, and hides no GET with an effect", () => {
  const pages = [..."abcde"].map((name) => request(`GET /${name}`, ["sessions"]));
  const others = [request("GET /sale", ["sales", "sessions"]), request("GET /sale", ["sales"])];
  const { ways, notes } = chosenWays([...others, ...pages, request("POST /logout", ["sessions"])]);
  expect(ways.map(([first]) => first?.route)).toEqual(["GET /a", "GET /b", "GET /c", "GET /sale", "POST /logout"]);
  expect(notes).toEqual([expect.stringContaining("2 reading routes of the suite, which write only sessions")]);
});
