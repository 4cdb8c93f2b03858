import { expect, test, vi } from "vitest";
import { gocardless } from "../contracts/gocardless.ts";
import { increase } from "../contracts/increase.ts";
import { stripeV2 } from "../contracts/stripe-v2.ts";
import type { Outcome } from "../target/operation.ts";
import { isToldToWait, retryAfterMs } from "./retry-policy.ts";

function responded(status: number, body = "{}", headers: Readonly<Record<string, string>> = {}): Outcome {
  return { kind: "responded", status, headers, body: { text: body, bytes: body.length } };
}

test.each(["UTC", "America/New_York"])(
  "every form of a date in Retry-After means UTC, also on a machine in %s",
  (zone) => {
    const before = process.env["TZ"];
    process.env["TZ"] = zone;
    vi.setSystemTime("2026-12-31T23:59:58Z");
    try {
      const soon = new Date(Date.now() + 3_000).toUTCString();
      const [, day = "", month = "", year = "", time = ""] = /^\w+, (\d+) (\w+) (\d+) (\S+)/.exec(soon) ?? [];
      const asctime = `${soon.slice(0, 3)} ${month} ${String(Number(day)).padStart(2)} ${time} ${year}`;
      for (const date of [soon, asctime]) {
        const ms = retryAfterMs(responded(503, "{}", { "retry-after": date }));
        expect(ms, date).toBe(3_000);
      }
    } finally {
      vi.useRealTimers();
      if (before === undefined) delete process.env["TZ"];
      else process.env["TZ"] = before;
    }
  },
);

test("409 means that the client has to wait, unless the publisher uses it for a replay or a mismatch", () => {
  expect(isToldToWait(stripeV2, responded(409))).toBe(true);
  expect(isToldToWait(gocardless, responded(409))).toBe(false);
  expect(isToldToWait(increase, responded(409, '{"type":"idempotency_key_already_used_error"}'))).toBe(false);
  expect(isToldToWait(increase, responded(409))).toBe(true);
});
