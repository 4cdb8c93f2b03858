import { expect, test } from "vitest";
import { COUNTED_CLEANUP, SLOW_CLEANUP, unplayedCleanup } from "./cleanup.ts";

const NONE = { isPolled: false, isInSource: false, isByCount: false, forgetsKeys: false, requestDeletes: false };

test.for([
  [{}, expect.objectContaining({ id: "no-cleanup" })],
  [{ isInSource: true }, SLOW_CLEANUP],
  [{ isInSource: true, forgetsKeys: true }, SLOW_CLEANUP],
  [{ isInSource: true, requestDeletes: true }, SLOW_CLEANUP],
  [{ isInSource: true, forgetsKeys: true, requestDeletes: true }, undefined],
  [{ isInSource: true, isPolled: true }, undefined],
  [{ isByCount: true, isPolled: true }, COUNTED_CLEANUP],
  [{ forgetsKeys: true }, undefined],
  [{ unwokenJob: "JOB a" }, "JOB a did not run, and may remove keys"],
  [{ unwokenJob: "JOB a", isPolled: true }, undefined],
] as const)("no-cleanup holds only without any sign of a cleanup: %j", ([signs, expected]) => {
  expect(unplayedCleanup({ ...NONE, ...signs })).toEqual(expected);
});
