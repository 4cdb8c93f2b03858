import { expect, test } from "vitest";
import { hasFixedName, Patterns, patternOf } from "./path-pattern.ts";

test.each([
  ["uploads/deadbeef-dfdd-4de4-ac26-a20a34f5f3f1", "uploads/*"],
  ["receipts/receipt-17.txt", "receipts/receipt-*.txt"],
  ["receipts/receipt17.txt", "receipts/receipt*.txt"],
  ["exports/1767000000000-report.tar.gz", "exports/*.tar.gz"],
  ["mail/ip0a1b2c3d-0123456789abcdef.eml", "mail/*.eml"],
  ["blobs/ab/3f/abcdef0123456789abcdef0123456789", "blobs/*/*/*"],
  ["sessions/a/c/ac0123456789abcdef0123456789", "sessions/*/*/*"],
  ["audio/ab-VxStGXR8_Z5jdHi6B.mp3", "audio/*.mp3"],
  ["users/42/avatar.png", "users/*/avatar.png"],
  ["logs/app-2026-12-29.log", "logs/app-*.log"],
  ["db/orderHistory.json", "db/orderHistory.json"],
])("%s has the pattern %s", (path, pattern) => {
  expect(patternOf(path)).toBe(pattern);
});

test("a date leaves a name fixed, and an id does not", () => {
  expect(["ledger-2026-12-29.csv", "2026/12/29/ledger.csv", "ledger-17.csv"].map(hasFixedName)).toEqual([
    true,
    true,
    false,
  ]);
});

test("a random name without a digit has the pattern of the files beside it", () => {
  const patterns = new Patterns();
  for (const name of ["k3j4h5g6f7d", "9sd8f7g6h5j", "q1w2e3r4t5z"]) patterns.of(`out/${name}.txt`);
  expect(patterns.of("out/qwertzuiopa.txt")).toEqual({ pattern: "out/*.txt", isFixed: false });
  expect(patterns.of("out/index.txt")).toEqual({ pattern: "out/index.txt", isFixed: true });
});
