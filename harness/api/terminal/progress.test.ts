import { afterEach, expect, test, vi } from "vitest";
import { progressOn } from "./progress.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

function logOfFiveMinutes(verbose: string): readonly string[] {
  vi.useFakeTimers();
  vi.stubEnv("IDEMPROOF_VERBOSE", verbose);
  const lines: string[] = [];
  const progress = progressOn({ columns: 80, write: (text) => lines.push(text) });
  progress.step("starting");
  for (let number = 1; number <= 50; number += 1) {
    progress.scenario(number, 50, "title");
    vi.advanceTimersByTime(6_000);
  }
  progress.end();
  vi.advanceTimersByTime(600_000);
  return lines;
}

test("a log gets each fifth of a run, and a line after a silence", () => {
  expect(logOfFiveMinutes("0")).toEqual([
    "starting\n",
    ...[1, 11, 21, 31, 41].flatMap((number) => [
      `[${number}/50] title\n`,
      `still running after ${number * 6 + 24} s: [${number + 4}/50] title\n`,
      `still running after ${number * 6 + 54} s: [${number + 9}/50] title\n`,
    ]),
  ]);
});

test("with --verbose, a log gets every step", () => {
  expect(logOfFiveMinutes("1")).toHaveLength(51);
});

test.each(["0", "1"])("a log with an interval gets lines during one long step (verbose: %s)", (verbose) => {
  vi.useFakeTimers();
  vi.stubEnv("IDEMPROOF_VERBOSE", verbose);
  const lines: string[] = [];
  const progress = progressOn({ columns: 80, write: (text) => lines.push(text) }, 5_000);
  progress.step("judging");
  vi.advanceTimersByTime(11_000);
  progress.end();
  expect(lines).toEqual(["judging\n", "still running after 5 s: judging\n", "still running after 10 s: judging\n"]);
});

test("a failure keeps its line, in a log and above the bar, and cannot control the terminal", () => {
  vi.stubEnv("IDEMPROOF_VERBOSE", "0");
  vi.stubEnv("TERM", "xterm");
  const printed = (isTTY: boolean): string => {
    let all = "";
    const progress = progressOn({ isTTY, columns: 80, write: (text) => (all += text) });
    progress.step("starting");
    progress.failure("it broke\u001b[2J");
    progress.end();
    return all.replaceAll("\r\u001b[2K", "|");
  };
  expect(printed(false)).toMatch(/^starting\nfailed: it broke.*\n$/);
  expect(printed(true)).toMatch(/^\|starting\|failed: it broke.*\n\|starting\|$/);
  expect(printed(true) + printed(false)).not.toContain("\u001b");
});

test("a log says how much is left of a long wait and of a long computation, and nothing about short ones", () => {
  vi.useFakeTimers();
  vi.stubEnv("IDEMPROOF_VERBOSE", "0");
  const lines: string[] = [];
  const progress = progressOn({ columns: 80, write: (text) => lines.push(text.trim()) });
  progress.step("starting");
  progress.step("a short wait", 3_000);
  progress.step("waiting", 45_000);
  vi.advanceTimersByTime(31_000);
  progress.step("judging");
  for (let second = 0; second < 25; second += 1) {
    progress.computing("judging", second / 25);
    vi.setSystemTime(Date.now() + 1_000);
  }
  progress.end();
  expect(lines).toEqual([
    "starting",
    "waiting: at most 45 s left",
    "still running after 30 s: waiting: at most 15 s left",
    "judging: 40 % done",
    "judging: 80 % done",
  ]);
});

test("a log says what the run waits for and how far that is, and repeats no line", () => {
  vi.useFakeTimers();
  vi.stubEnv("IDEMPROOF_VERBOSE", "0");
  const lines: string[] = [];
  const progress = progressOn({ columns: 80, write: (text) => lines.push(text.trim()) });
  for (let second = 0; second < 90; second += 1) {
    progress.waiting(`${Math.min(second, 20)} packages`);
    vi.advanceTimersByTime(1_000);
  }
  progress.end();
  const beats = [50, 80].map((seconds) => `still running after ${seconds} s: 20 packages`);
  expect(lines).toEqual(["0 packages", "10 packages", "20 packages", ...beats]);
});

test("a journey counts its finished routes", () => {
  vi.stubEnv("IDEMPROOF_VERBOSE", "0");
  const lines: string[] = [];
  const progress = progressOn({ columns: 80, write: (text) => lines.push(text) });
  progress.cells({ done: 9, left: 9, routes: { done: 1, all: 2 }, leftMs: 20_000 }, "");
  progress.end();
  expect(lines).toEqual(["50 % done, 1 of 2 routes finished, about 20 s left\n"]);
});
