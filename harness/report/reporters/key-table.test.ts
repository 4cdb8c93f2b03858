import { expect, test } from "vitest";
import type { ReportedRoute } from "../reported-route.ts";
import { keyRows } from "./key-table.ts";

test("a duplicate that waits does not sound safe beside a failed race", () => {
  const checks = [{ scenario: "duplicates-against-slow-handler", situation: "a duplicate in flight", got: "waits" }];
  const routes = (["pass", "fail"] as const).map(
    (result): ReportedRoute => ({
      route: `POST /${result}`,
      result,
      operations: [],
      key: { checks },
      cells: [{ situation: "at-once", state: result, trials: [] }],
    }),
  );
  expect(keyRows({ routes }).map((row) => row.slice(1))).toEqual([
    ["waits", "POST /pass"],
    ["waits, but a trial found harm", "POST /fail"],
  ]);
});
