import { expect, test } from "vitest";
import type { StorageReport } from "./storage-report.ts";
import { projectionTable } from "./storage-words.ts";

const PROJECTION = {
  records: 1_000,
  perDayBytes: 1_024,
  tableBytes: 1_024,
  indexBytes: 1_024,
  bloatBytes: 0,
  plateauBytes: 2_048,
  naiveBytes: 1_024,
  overTime: [],
};
const STORAGE = {
  tables: ["keys"],
  parts: 1,
  sizes: [],
  largeLeft: null,
  projections: [{ ...PROJECTION, answer: "small" as const }],
};

function bloatIn(storage: StorageReport): string | undefined {
  const [head = [], row] = projectionTable(storage);
  return row?.[head.indexOf("bloat")];
}

test("bloat that was not measured is shown as a dash", () => {
  const unknown = { ...STORAGE, cycle: null, cycleLeft: "the disk space after a cleanup was not measured" };
  expect(bloatIn(unknown)).toBe("–");
});

test("bloat that was measured as zero is shown as zero", () => {
  const none = { ...STORAGE, cycle: { keptShare: 0, regrowth: 1, deadShare: 0.2 }, cycleLeft: null };
  expect(bloatIn(none)).toBe("0 B");
});
