import { expect, test } from "vitest";
import { checkHosts } from "../../api/target/hosts.ts";
import { fileWithDependencies } from "../../dev/testing/mocks.ts";
import { withForwardPorts } from "../../service/start/start-names.ts";

const stripe = { preset: "stripe" };

test.each([
  [{ mail: {} }, undefined, "expected `preset`, `respond`, `openapi`, or `forward`"],
  [{ stripe: { ...stripe, forward: "http://127.0.0.1:1" } }, undefined, "expected one of them"],
  [{ mail: { preset: "smtp", host: "a.test" } }, undefined, "only for a dependency that speaks HTTP"],
  [{ stripe: { ...stripe, host: "https://a.test" } }, undefined, "without scheme or port"],
  [{ a: { ...stripe, host: "a.test" }, b: { ...stripe, host: "a.test" } }, {}, "one dependency for each host"],
  [{ "a-b": stripe }, {}, "letters, digits and underscores"],
  [{ mail: { preset: "smtp", searchLagMs: 0 } }, undefined, "only with `preset: stripe`"],
  [{ stripe: { ...stripe, required: ["POST /a"], safe: ["POST /a"] } }, undefined, "expected it in one of them"],
  [{ stock: { forward: "http://127.0.0.1:${sharedPort.mock}" } }, undefined, "expected it also in `start`"],
  [{ stock: { forward: "http://a:${sharedPort.mock}@b.test" } }, undefined, "a URL such as"],
  [{ stock: { forward: "http://127.0.0.1:${port}" } }, undefined, "a URL such as"],
  [{ stock: { forward: "localhost:4010" } }, undefined, "a URL such as"],
  [{ stripe }, {}, "found no ${dependency.stripe} in `start`"],
  [{ stripe }, { A: "${dependency.strpe}" }, "expected the name of an entry in `dependencies`"],
  [{ stripe }, { A: "${dependency.stripe}", B: "${proxy}" }, "expected a dependency with `host`"],
])("%j with the variables %j is refused", (dependencies, env, words) => {
  expect(() => fileWithDependencies(dependencies, env)).toThrow(words);
});

test("a part of its address, or a host, is enough to use a dependency", () => {
  const dependencies = { smtp: { preset: "smtp", required: ["DATA"] }, stripe: { ...stripe, host: "a.test" } };
  const file = fileWithDependencies(dependencies, { PORT: "${dependency.smtp.port}", CA: "${proxy.ca}" });
  expect(Object.keys(file.dependencies ?? {})).toEqual(["smtp", "stripe"]);
});

test("the port of `forward` can be shared with a server of the service, and its host is still checked", () => {
  const env = { STOCK: "${dependency.stock}", MOCK_PORT: "${sharedPort.mock}" };
  const file = fileWithDependencies({ stock: { forward: "http://stock.invalid:${sharedPort.mock}/v1" } }, env);
  expect(() => checkHosts(file, [])).toThrow("--allow-host stock.invalid");
  const { dependencies } = withForwardPorts(file, { "sharedPort.mock": "4010" });
  expect(dependencies?.["stock"]?.forward).toBe("http://stock.invalid:4010/v1");
});

test("calls are forwarded outside loopback only to a host that is allowed", () => {
  const file = fileWithDependencies({ stock: { forward: "https://stock.invalid" } });
  expect(() => checkHosts(file, [])).toThrow("--allow-host stock.invalid");
  expect(() => checkHosts(file, ["stock.invalid"])).not.toThrow();
});
