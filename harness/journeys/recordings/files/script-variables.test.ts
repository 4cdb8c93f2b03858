import { expect, test } from "vitest";
import { postmanRecording } from "./postman.ts";

const before = (exec: string) => [{ listen: "prerequest", script: { exec } }];
const item = (script: string, raw = '{"amount": {{total}}}') => ({
  event: before(script),
  request: { method: "POST", url: "/orders", body: { mode: "raw", raw } },
});
const read = (script: string, raw?: string) => postmanRecording({ item: [item(script, raw)] }, []).requests[0];

test.each([
  ['pm.variables.set("total", 5);\n// pm.variables.set("total", 6);', undefined],
  ["const a = { b: '5' }\nconsole.log(a)\npm.environment.set('total', a.b)", undefined],
  ['const n = 5; pm.globals.set("order", JSON.stringify({\n  amount: n, // cents\n}));', "{{order}}"],
])("the constant of %j is sent", (script, raw) => {
  expect(read(script, raw)?.request.body).toBe('{"amount":5}');
});

test.each([
  'pm.variables.set("total", 5 * rate)',
  'let a = 5; a += 1; pm.variables.set("total", a)',
  'const a = 5\n + 1\npm.variables.set("total", a)',
  'pm.variables.set("total", 5)\nif (big)\n pm.variables.set("total", 6)',
])("%j gives no constant", (script) => {
  expect(read(script)?.computed).toEqual(["total"]);
});

test("a constant replaces a saved value from its request on", () => {
  const items = [item(""), { event: before('pm.variables.set("total", 5)'), item: [item("")] }, item("")];
  const { requests } = postmanRecording({ variable: [{ key: "total", value: 1 }], item: items }, []);
  expect(requests.map(({ request }) => JSON.parse(request.body).amount)).toEqual([1, 5, 5]);
});

test("a body that only a script can make is refused by name", () => {
  expect(read('pm.variables.set("order", make())', "{{order}}")?.problem).toContain("script computes {{order}}");
  expect(read("pm.request.body.update(make())")?.problem).toContain("script changes its body");
});

test("a header that a script adds is sent", () => {
  const { request } = read("pm.request.headers.add({ key: 'X-Tenant', value: 'acme' });") ?? {};
  expect(request?.headers).toEqual({ "x-tenant": "acme" });
});
