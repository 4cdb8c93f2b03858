import { afterEach, expect, test, vi } from "vitest";
import { Failure, messageOf } from "../core/fail.ts";
import { parseTarget } from "./target-file.ts";

afterEach(() => void vi.unstubAllEnvs());

function messageFor(changes: object): string {
  const operations = { pay: { request: { method: "POST", path: "/pay" }, success: [201] } };
  try {
    parseTarget(
      { name: "shop", urls: ["http://127.0.0.1:1"], operations, contract: "strict", ...changes },
      ".",
      (mistakes) => new Failure("usage", mistakes.map(({ message }) => message).join("\n")),
    );
    return "";
  } catch (error) {
    return messageOf(error);
  }
}

test.each([
  [
    { callers: { ann: { headers: { "x-login": "Bearer\u00a0hunter2" } } } },
    "a non-breaking space (U+00A0) at position 7",
  ],
  [{ callers: { ann: { headers: { authorization: "hunter2\n" } } } }, "a line break"],
  [{ callers: { ann: { headers: ["authorization: hunter2"] } } }, "found a list"],
  [{ callers: [{ headers: { "x-login": "hunter2" } }] }, "[redacted]"],
  [{ urls: "http://ann:hunter2@127.0.0.1, http://127.0.0.2" }, "ann:[redacted]@"],
  [{ name: "${env:COPIED_TOKEN}" }, "[redacted]"],
])("the mistake in %j is named without the secret", (changes, words) => {
  vi.stubEnv("COPIED_TOKEN", `hunter2\u00a0${"x".repeat(100)}`);
  expect(messageFor(changes)).toContain(words);
  expect(messageFor(changes)).not.toContain("hunter2");
});
