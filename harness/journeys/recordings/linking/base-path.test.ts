import { expect, test } from "vitest";
import { basesFor } from "./base-path.ts";

test("a path gets the prefix that the code may have, even if the code shows it without one too", () => {
  const routes = ["/wallet/create", "/api/v1/wallet/create", "/wallet/{id}/fund", "/api/v1/wallet/{id}/fund", "/{id}"];
  expect(basesFor("/wallet/create", routes)).toEqual([{ recorded: "", own: "/api/v1" }]);
  expect(basesFor("/wallet/7/fund?now=1", routes)).toEqual([{ recorded: "", own: "/api/v1" }]);
  expect(basesFor("/gateway/wallet/7/fund", routes)).toEqual([{ recorded: "/gateway", own: "" }]);
  expect(basesFor("/orders", routes)).toEqual([]);
});
