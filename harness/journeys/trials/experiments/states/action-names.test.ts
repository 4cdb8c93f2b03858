import { expect, test } from "vitest";
import { shortNameOf } from "./action-names.ts";

test.each(["ship", "échanger", "発送"])("the last word %s names its action", (word) => {
  expect(shortNameOf(`POST /orders/:id/${word}/:id`)).toBe(word);
});
