import { expect, test } from "vitest";
import { withCommentsOf } from "./json-comments.ts";

test("each comment stays with its line, or moves to the top if that line is gone", () => {
  const old = '[\n  // above\n  { "a": "//" },\n  {"b": 2}, // beside\n  { "c": 3 } /* gone */\n]';
  expect(withCommentsOf(old, '[\n  { "a": "//" },\n  { "b": 2 }\n]')).toBe(
    '/* gone */\n[\n  // above\n  { "a": "//" },\n  // beside\n  { "b": 2 }\n]',
  );
});
