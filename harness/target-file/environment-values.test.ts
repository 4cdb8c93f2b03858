import fc from "fast-check";
import { expect, test } from "vitest";
import { withEnvironment } from "./environment-values.ts";
import { copiedMarks } from "./text/foreign-text.ts";

const SEED = { seed: 7, numRuns: 300 };

test("a value without names of variables stays as it is, however it is nested", () => {
  const property = fc.property(fc.jsonValue(), (value) => {
    fc.pre(!JSON.stringify(value).includes("${env:"));
    expect(withEnvironment(value, {})).toEqual({ value, secrets: [], mistakes: [] });
  });
  fc.assert(property, SEED);
});

test("a value of the environment takes the place of its name alone, whatever it contains", () => {
  const property = fc.property(fc.string(), fc.string({ minLength: 4 }), fc.string(), (before, secret, after) => {
    fc.pre(!`${before}${after}`.includes("${env:") && !before.endsWith("$"));
    const { value, secrets } = withEnvironment({ a: [`${before}\${env:X}${after}`] }, { X: secret });
    expect(value).toEqual({ a: [before + secret + after] });
    expect(secrets).toEqual([secret]);
  });
  fc.assert(property, SEED);
});

test("a variable in a command is left to the shell, and a short value is refused", () => {
  const file = { start: { command: "serve ${env:TOKEN}" }, urls: ["${env:PIN}"] };
  expect(withEnvironment(file, { TOKEN: "secret", PIN: "123" }).mistakes.map(({ problem }) => problem)).toEqual([
    "found ${env:TOKEN} in a command, expected $TOKEN: a shell reads it",
    expect.stringContaining("found ${env:PIN} with fewer than 4 characters"),
  ]);
});

test("marks that come along when an example is copied are found at their place in any text", () => {
  const property = fc.property(fc.array(fc.stringMatching(/^[a-z: -]{0,20}$/)), (lines) => {
    expect(copiedMarks(lines.join("\n"))).toEqual([]);
    const text = [...lines, "\u00a0name: a"].join("\n");
    expect(copiedMarks(text)).toEqual([{ offset: text.indexOf("\u00a0"), problem: expect.any(String) }]);
  });
  fc.assert(property, SEED);
});
