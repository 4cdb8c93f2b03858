import { expect, test } from "vitest";
import { checkHosts } from "../api/hosts.ts";
import { fileWithDependencies } from "../dev/testing/stand-ins.ts";

const stripe = { preset: "stripe" };

test.each([
  [{ mail: {} }, undefined, "expected `preset`, `respond`, or `forward`"],
  [{ stripe: { ...stripe, forward: "http://127.0.0.1:1" } }, undefined, "expected one of them"],
  [{ mail: { preset: "smtp", host: "a.test" } }, undefined, "only for a dependency that speaks HTTP"],
  [{ stripe: { ...stripe, host: "https://a.test" } }, undefined, "without scheme or port"],
  [{ a: { ...stripe, host: "a.test" }, b: { ...stripe, host: "a.test" } }, {}, "one dependency for each host"],
  [{ "a-b": stripe }, {}, "letters, digits and underscores"],
  [{ stripe }, {}, "found no ${dependency.stripe} in `start`"],
  [{ stripe }, { A: "${dependency.strpe}" }, "expected the name of an entry in `dependencies`"],
  [{ stripe }, { A: "${dependency.stripe}", B: "${proxy}" }, "expected a dependency with `host`"],
])("%j with the variables %j is refused", (dependencies, env, words) => {
  expect(() => fileWithDependencies(dependencies, env)).toThrow(words);
});

test("a part of its address, or a host, is enough to use a dependency", () => {
  const dependencies = { smtp: { preset: "smtp" }, stripe: { ...stripe, host: "a.test" } };
  const file = fileWithDependencies(dependencies, { PORT: "${dependency.smtp.port}", CA: "${proxy.ca}" });
  expect(Object.keys(file.dependencies ?? {})).toEqual(["smtp", "stripe"]);
});

test("calls are forwarded outside loopback only to a host that is allowed", () => {
  const file = fileWithDependencies({ stock: { forward: "https://stock.invalid" } });
  expect(() => checkHosts(file, [])).toThrow("--allow-host stock.invalid");
  expect(() => checkHosts(file, ["stock.invalid"])).not.toThrow();
});
