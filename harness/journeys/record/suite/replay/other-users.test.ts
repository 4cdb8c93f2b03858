import { expect, test } from "vitest";
import type { LoggedRequest } from "../harvest.ts";
import { asNearUsers } from "./other-users.ts";

function logged(route: string, atMs: number, token?: string, issued?: string): LoggedRequest {
  const headers = token ? [["authorization", `Bearer ${token}`] as const] : [];
  const response = { status: 201, headers: {}, body: JSON.stringify({ token: issued }) };
  return { route, alias: route, atMs, method: "POST", path: "/", headers, body: "", status: 201, response };
}

test("a second user who has only signed up is more likely than the user of the next test", () => {
  const request = logged("POST /seats", 3, "token-of-alice");
  const log = [
    logged("POST /signup", 1, undefined, "token-of-alice"),
    logged("POST /signup", 2, undefined, "token-of-bobby"),
    request,
    logged("POST /seats", 4, "token-of-carol"),
  ];
  expect(asNearUsers(request, log).map(({ headers }) => headers[0]?.[1])).toEqual([
    "Bearer token-of-carol",
    "Bearer token-of-bobby",
  ]);
});
