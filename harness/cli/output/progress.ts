/** Progress on stderr: one bar on a terminal. A log gets a few lines, or with `--verbose` one for each step. Failures stay. */
import { escaped } from "../../core/escaped.ts";
import type { Progress } from "../../runner/progress.ts";
import { isDumb } from "./color.ts";
import { isVerbose } from "./verbose.ts";

type Stream = { readonly isTTY?: boolean; readonly columns: number; write(text: string): unknown };
type ShownProgress = Required<Progress> & { end(): void };

const FAILED = "failed: ";
const BAR_CHARACTERS = 20;
/** After a longer silence, people take a run for stuck. */
const HEARTBEAT_MS = 30_000;
/** A log gets a line whenever another such part of the scenarios has started. */
const PARTS = 5;

/** `everyMs`: a log is never silent for longer. */
export function progressOn(stream: Stream, everyMs = HEARTBEAT_MS): ShownProgress {
  if (stream.isTTY && !isDumb()) return barOn(stream);
  const print = (text: string): void => void stream.write(`${escaped(text)}\n`);
  return heartbeat(print, everyMs, isVerbose());
}

function barOn(stream: Stream): ShownProgress {
  let drawn = "";
  const draw = (text: string): void => {
    drawn = text;
    stream.write(`\r\u001b[2K${escaped(text).slice(0, Math.max(10, stream.columns - 1))}`);
  };
  return {
    step: draw,
    scenario: (number, of, title) => {
      const done = Math.round(((number - 1) / of) * BAR_CHARACTERS);
      draw(`${"█".repeat(done)}${"░".repeat(BAR_CHARACTERS - done)} ${number}/${of} ${title}`);
    },
    failure: (text) => {
      stream.write(`\r\u001b[2K${FAILED}${escaped(text)}\n`);
      draw(drawn);
    },
    end: () => draw(""),
  };
}

/** Prints the first step, a few scenarios, and a "still running" line after a silence, unless it prints all. */
function heartbeat(print: (text: string) => void, everyMs: number, printsAll: boolean): ShownProgress {
  let latest = "";
  let lastPart = -1;
  let timer: NodeJS.Timeout | undefined;
  const note = (text: string, isPrinted: boolean): void => {
    latest = text;
    if (isPrinted || printsAll) {
      print(text);
      timer?.refresh();
    }
    timer ??= setInterval(() => print(`still running: ${latest}`), everyMs).unref();
  };
  return {
    step: (text) => note(text, latest === ""),
    scenario: (number, of, title) => {
      const part = Math.floor(((number - 1) / of) * PARTS);
      note(`[${number}/${of}] ${title}`, part > lastPart);
      lastPart = Math.max(lastPart, part);
    },
    failure: (text) => print(`${FAILED}${text}`),
    end: () => {
      clearInterval(timer);
      timer = undefined;
    },
  };
}
