import { expect, test } from "vitest";
import { ruleRowOf } from "./rule-rows.ts";

test("a row of a rule shows no secret, and no personal data", () => {
  const row = {
    id: 7,
    closed: null,
    note: `${"x".repeat(195)}of-alice`,
    password_hash: "stored",
    card_number: "4111111111111111",
    response: { session_token: "issued", user: { mail: "someone@example.com" } },
  };
  const shown = ruleRowOf(row, ["of-alice"], ["/card/number", "/user/mail"]);
  expect(shown).toMatchObject({ id: "7", closed: null, password_hash: "[redacted]" });
  expect(JSON.stringify(shown)).not.toMatch(/of-al|stored|4111|issued|someone/);
  expect(shown["note"]).toHaveLength(201);
});
