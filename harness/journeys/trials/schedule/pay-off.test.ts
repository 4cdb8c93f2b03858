import { expect, test } from "vitest";
import { type Prospect, paysOff } from "./pay-off.ts";

const QUICK = { environments: 1, cores: 2, idleCores: 1.2, leftMs: 90_000, startMs: 5_000, startCpuMs: 1_000 };
const SLOW = { ...QUICK, leftMs: 240_000, startMs: 60_000, startCpuMs: 40_000 };

test.each<[string, boolean, Prospect]>([
  ["a waiting service with much work left", true, QUICK],
  ["its fourth environment", true, { ...QUICK, environments: 3, idleCores: 1 }],
  ["its fourth environment shortly before the end", false, { ...QUICK, environments: 3, leftMs: 24_000 }],
  ["a service that keeps both cores busy", false, { ...QUICK, idleCores: 0.2 }],
  ["a slow start with an idle core", true, SLOW],
  ["a slow start with half an idle core", false, { ...SLOW, idleCores: 0.5 }],
  ["a slow start 24 s before the end", false, { ...SLOW, leftMs: 24_000 }],
])("an environment for %s pays off: %s", (_, isWorthIt, prospect) => {
  expect(paysOff(prospect)).toBe(isWorthIt);
});
