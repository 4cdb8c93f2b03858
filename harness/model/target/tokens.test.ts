import { expect, test } from "vitest";
import { keepToken, redacted } from "./secrets.ts";
import { asLogin, listenForTokens, type TokenNews } from "./tokens.ts";

test("a token stays secret in every spelling, however many come after it", () => {
  keepToken("first/token", '{"refresh_token":"refresher","token_type":"Bearer"}');
  for (let number = 0; number < 1_000; number += 1) keepToken(`later-${number}`);
  expect(redacted("Bearer first/token first%2Ftoken refresher later-999", [])).toBe(`Bearer${" [redacted]".repeat(4)}`);
});

test("a listener hears of a token before it hears that its login is over", async () => {
  const heard: TokenNews[] = [];
  const stop = listenForTokens((news) => heard.push(news));
  await asLogin(async () => keepToken("heard"));
  stop();
  expect(heard).toMatchObject([{ isOver: false }, { token: "heard" }, { isOver: true }]);
});
