/**
 * Moves the clock of one process with libfaketime, a library that is loaded before all others. It is looked for where
 * Debian, Ubuntu, Fedora, and a build from source install it.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Variables } from "../../model/run/controls.ts";
import { entriesOf } from "../machine/files.ts";

/** With this skew, everything that a target keeps for up to a day appears expired. */
const SKEW_HOURS = 25;
const LIBRARIES = "/usr/lib";
/** The thread-safe variant of libfaketime. */
const LIBRARY = join("faketime", "libfaketimeMT.so.1");

/** The environment variables that skew the clock, or null if this machine has no libfaketime. */
export function skewedClock(library = libraryFound()): Variables | null {
  if (library === null) return null;
  // This also skews the monotonic clock, but timers keep their duration. Do not set FAKETIME_DONT_FAKE_MONOTONIC:
  // libfaketime 0.9.10 then rejects sleeps with an absolute monotonic deadline, which Python uses.
  return { LD_PRELOAD: library, FAKETIME: `+${SKEW_HOURS}h` };
}

/** Whether `shown` is far enough ahead of `now` to come from a skewed clock. */
export function isSkewed(shown: Date, now: Date): boolean {
  return shown.getTime() - now.getTime() > (SKEW_HOURS / 2) * 3_600_000;
}

/** Converts a recent time from a replica's clock, which may be skewed, to our clock. */
export function unskewedMs(shownMs: number): number {
  return isSkewed(new Date(shownMs), new Date()) ? shownMs - SKEW_HOURS * 3_600_000 : shownMs;
}

function libraryFound(): string | null {
  const folders = [...foldersIn(LIBRARIES), LIBRARIES, "/usr/lib64", "/usr/local/lib"];
  return folders.map((folder) => join(folder, LIBRARY)).find((path) => existsSync(path)) ?? null;
}

/** The per-architecture library folders of Debian, such as `x86_64-linux-gnu`. */
function foldersIn(folder: string): readonly string[] {
  return entriesOf(folder)
    .filter((entry) => entry.isDirectory() && entry.name.includes("-linux-"))
    .map(({ name }) => join(folder, name));
}
