import { expect, test } from "vitest";
import { strict } from "../contracts/strict.ts";
import { contractOverridesSchema, extendContract } from "./contract.ts";

const groups = ["key", "scope", "replay", "inFlight"] as const;
const promises = groups.flatMap((group) =>
  Object.entries(strict[group]).map(([field, value]) => ({ promise: `${group}.${field}`, group, field, value })),
);

test.each(promises)("a file that names only $promise keeps the other promises of its profile", (one) => {
  const overrides = contractOverridesSchema.parse({ extends: "strict", [one.group]: { [one.field]: one.value } });
  expect(extendContract(strict, overrides)[one.group]).toEqual(strict[one.group]);
});

test("a file that names another part of `stored` leaves declines undocumented, as in the first release", () => {
  const overrides = contractOverridesSchema.parse({ extends: "strict", stored: { validation: ["released"] } });
  expect(extendContract(strict, overrides).stored).toEqual({
    validation: ["released"],
    failedBeforeEffect: ["released"],
    declined: "undocumented",
  });
});
