import { expect, test } from "vitest";
import { httpRecording } from "./http-file.ts";

const order = (amount = "5") => `POST http://localhost/orders\nAccept: */*\n\n{ "amount": ${amount} }\n`;
const read = (text: string) => httpRecording(text, {}, () => "@total = 5\n###\nPOST /other").requests;

test.each([
  `${order()}\n?? status == 201\n?? js response.parsedBody.id exists`,
  `${order()}\n{{\n  test("a", () => {\n  });\n}}`,
  `${order()}\n{{@response\n  console.log(1);\n}}`,
  `@total := 5\n\n${order("{{total}}")}`,
  `{{\n  exports.total = 5;\n}}\n${order("{{total}}")}`,
  `{{ exports.total = 5; }}\n###\n${order("{{total}}")}`,
  `< {% request.variables.set("total", "5") %}\n${order("{{total}}")}`,
  `# @import ./shared.http\n${order("{{total}}")}`,
  `/** old\n${order("1")}###\n${order("2")}*/\n${order()}`,
  `# @disabled\n${order("1")}###\n${order()}`,
  `MQTT tcp://localhost\n\n{{message}}\n###\n${order()}`,
  '@host = http://localhost\nPOST /orders\n\n{"amount":5}',
])("%j is one order of 5", (text) => {
  for (const saved of [text, text.replaceAll("\n", "\r\n")])
    expect(read(saved)).toMatchObject([
      { host: "localhost", problem: undefined, request: { path: "/orders", body: '{"amount":5}' } },
    ]);
});

test("a later request takes values from a name and from a script, also without ###", () => {
  const [first, second] = read(
    `# @name made\n${order()}\n{{\n exports.id = response.parsedBody.id;\n}}\n\nPOST /pay/{{made.data.no}}`,
  );
  expect(first?.captures).toEqual({ id: { value: "/id" }, "made.response.body.$.data.no": { value: "/data/no" } });
  expect(second?.request.path).toBe("/pay/{{made.response.body.$.data.no}}");
});

test.each([
  [`# @loop for 3\n${order()}`, "@loop"],
  [order("{{2*total}}"), "JavaScript {{2*total}}"],
  ["POST /orders\n...usual", "headers from a script"],
])("%j is refused by name", (text, name) => {
  expect(read(text)[0]?.problem).toContain(name);
});
