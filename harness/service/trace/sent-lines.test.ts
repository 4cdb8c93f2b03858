import { expect, test } from "vitest";
import { sourceText } from "../../core/source-line.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { SentLines } from "./sent-lines.ts";

const PLAIN = "work()\n".repeat(9);
const PASSING = [
  "response = self.get_response(request)",
  "return view(request, *args, **kwargs)",
  "const result = handler(...args);",
  "super().save(*args, **kwargs)",
  "return super().create(request, *args, **kwargs)",
].join("\n");
const APP = "transaction(() => {\n\n  work()\n})";
const FILES = { base: PLAIN, pay: PLAIN, ship: PLAIN, db: PLAIN, app: APP, pass: PASSING };

/** Sends the same call from each of these stacks, and returns the source lines that are shown for the first one. */
async function shown(...stacks: string[]): Promise<string> {
  const notes = stacks.map((stack) => {
    const frames = stack.split(" ").map((one) => ({ file: one.slice(0, -2), line: Number(one.at(-1)) }));
    return { kind: "call", text: "POST /charges", sender: "", pid: 1, at: 0, frames } as const;
  });
  return sourceText(new SentLines(await temporaryFiles(FILES), []).read(notes)[0]?.source ?? []);
}

test("a handler stays between the frames of its base class", async () => {
  expect(await shown("base:1 pay:2 base:5")).toBe("base:1, called from pay:2 ← base:5");
});

test("a wrapper that runs an inline callback, or that other routes call too, is left out", async () => {
  expect(await shown("app:3 db:2 app:1")).toBe("app:3");
  expect(await shown("pay:1 db:2 pay:5", "ship:1 db:2 ship:5")).toBe("pay:1");
});

test("shared helpers make room for the frame that other routes do not share", async () => {
  const stackOf = (handler: string) => `base:1 base:2 base:3 base:4 ${handler}:2 base:8`;
  expect(await shown(stackOf("pay"), stackOf("ship"))).toBe("base:1, called from pay:2 ← base:8");
});

test.each([
  ["pay:1 pass:2 base:3 pass:3 pass:1", "pay:1, called from base:3"],
  ["pass:2 pay:1", "pay:1"],
  ["pass:4 pay:1 pass:1", "pay:1"],
  ["pass:4 pass:1", "pass:4"],
  ["pass:5 base:1", "pass:5, called from base:1"],
  ["pass:2 pass:1 base:1", ""],
])("middleware, decorators, and the save method of a model give way to other lines: %s", async (stack, lines) => {
  expect(await shown(stack)).toBe(lines);
});
