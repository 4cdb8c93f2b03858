/**
 * Shows progress on stderr. A terminal gets a progress bar. A log gets a few lines, or one per step with `--verbose`.
 * Failure lines are never overwritten.
 */

import { counted } from "../../core/counted.ts";
import { escaped } from "../../core/escaped.ts";
import type { CellCount, Progress } from "../../model/run/progress.ts";
import { isDumb } from "./color.ts";
import { PhaseTimes } from "./phase-times.ts";
import { isVerbose } from "./verbose.ts";

type Stream = { readonly isTTY?: boolean; readonly columns: number; write(text: string): unknown };
type ShownProgress = Omit<Required<Progress>, "phase"> & { end(): void };
type TimedProgress = ShownProgress & Required<Progress> & { readonly times: PhaseTimes };
/** Returns the current status text. It is a function because a countdown changes over time. */
type Line = () => string;

const FAILED = "failed: ";
const BAR_CHARACTERS = 20;
const REDRAW_MS = 1_000;
/** The longest time without output. After a longer silence, users assume that the run is stuck. */
const HEARTBEAT_MS = 30_000;
/** A log gets a line for each wait that may exceed this time, and a line at this interval during a computation. */
const LONG_STEP_MS = 10_000;
/** The number of evenly spaced progress lines that a log gets for the scenarios. */
const PARTS = 5;

/** `everyMs` is the longest time between two lines of a log. */
export function progressOn(stream: Stream, everyMs = HEARTBEAT_MS): TimedProgress {
  const times = new PhaseTimes();
  const print = (text: string): void => void stream.write(`${escaped(text)}\n`);
  const shown = stream.isTTY && !isDumb() ? barOn(stream) : heartbeat(print, everyMs, isVerbose());
  return { ...shown, times, phase: (title) => times.begin(title) };
}

function barOn(stream: Stream): ShownProgress {
  let latest: Line = () => "";
  let drawn = "";
  let timer: NodeJS.Timeout | undefined;
  const draw = (): void => {
    drawn = latest();
    stream.write(`\r\u001b[2K${escaped(drawn).slice(0, Math.max(10, stream.columns - 1))}`);
  };
  const show = (line: Line, isCounting = false): void => {
    latest = line;
    clearInterval(timer);
    if (isCounting) timer = setInterval(draw, REDRAW_MS).unref();
    draw();
  };
  return {
    step: (text, withinMs) => show(countdown(text, withinMs), withinMs !== undefined),
    scenario: (number, of, title) => show(() => `${barOf((number - 1) / of)} ${number}/${of} ${title}`),
    cells: (count, text) => show(() => `${barOf(shareOf(count))} ${cellsText(count, text)}`),
    waiting: (text) => {
      if (text !== drawn) show(() => text);
    },
    computing: (text, share) => {
      const line = `${barOf(share)} ${shareText(text, share)}`;
      if (line !== drawn) show(() => line);
    },
    failure: (text) => {
      stream.write(`\r\u001b[2K${FAILED}${escaped(text)}\n`);
      draw();
    },
    end: () => show(() => ""),
  };
}

/**
 * Prints the first step, long waits, a few scenarios, and "still running" after a silence. With `printsAll`, it prints
 * every step.
 */
function heartbeat(print: (text: string) => void, everyMs: number, printsAll: boolean): ShownProgress {
  let latest: Line | undefined;
  let lastPart = -1;
  let waitedFor: string | undefined;
  const startedAt = Date.now();
  /** The time when the current step began or last printed a line. */
  let toldAt = Date.now();
  let timer: NodeJS.Timeout | undefined;
  const note = (line: Line, isPrinted: boolean): void => {
    latest = line;
    toldAt = Date.now();
    if (isPrinted || printsAll) {
      print(line());
      timer?.refresh();
    }
    const beat = () => print(`still running after ${Math.round((Date.now() - startedAt) / 1000)} s: ${latest?.()}`);
    timer ??= setInterval(beat, everyMs).unref();
  };
  return {
    step: (text, withinMs) => note(countdown(text, withinMs), latest === undefined || (withinMs ?? 0) > LONG_STEP_MS),
    scenario: (number, of, title) => {
      const part = Math.floor(((number - 1) / of) * PARTS);
      note(() => `[${number}/${of}] ${title}`, part > lastPart);
      lastPart = Math.max(lastPart, part);
    },
    cells: (count, text) => {
      const part = Math.floor(shareOf(count) * PARTS);
      note(() => cellsText(count, text), part !== lastPart);
      lastPart = part;
    },
    waiting: (text) => {
      const isDue = waitedFor === undefined || Date.now() - toldAt >= LONG_STEP_MS;
      if (text === waitedFor || !isDue) return;
      waitedFor = text;
      note(() => text, true);
    },
    // Check the time here, because timers do not fire during a computation.
    computing: (text, share) => {
      if (Date.now() - toldAt >= Math.min(everyMs, LONG_STEP_MS)) note(() => shareText(text, share), true);
    },
    failure: (text) => print(`${FAILED}${text}`),
    end: () => {
      clearInterval(timer);
      timer = undefined;
    },
  };
}

function countdown(text: string, withinMs = 0): Line {
  const endsAt = Date.now() + withinMs;
  return () => {
    const seconds = Math.ceil((endsAt - Date.now()) / 1000);
    return seconds > 0 ? `${text}: at most ${seconds} s left` : text;
  };
}

function shareOf({ done, left }: CellCount): number {
  return done / (done + left);
}

/** Shows progress as the share of finished cells. Routes are tested in turns, so most of them finish late. */
function cellsText(count: CellCount, text: string): string {
  const { routes } = count;
  const finished = routes.done > 0 ? `, ${routes.done} of ${counted(routes.all, "route")} finished` : "";
  return `${Math.floor(100 * shareOf(count))} % done${finished}${timeLeftText(count)}${text && `: ${text}`}`;
}

function timeLeftText({ leftMs = 0, possibleBaseMs = 0 }: CellCount): string {
  if (leftMs === 0) return "";
  const [own, withBase] = [roundedTime(leftMs), roundedTime(leftMs + possibleBaseMs)];
  return `, about ${own} left${withBase === own ? "" : `, or ${withBase} if the base must run`}`;
}

function roundedTime(ms: number): string {
  return ms < 90_000 ? `${10 * Math.ceil(ms / 10_000)} s` : `${Math.round(ms / 60_000)} min`;
}

function barOf(share: number): string {
  const done = Math.round(share * BAR_CHARACTERS);
  return `${"█".repeat(done)}${"░".repeat(BAR_CHARACTERS - done)}`;
}

function shareText(text: string, share: number): string {
  return `${text}: ${Math.floor(share * 100)} % done`;
}
