/** Progress on stderr: one bar on a terminal. A log gets a few lines, or with `--verbose` one for each step. */
import { escaped } from "../../core/escaped.ts";
import type { Progress } from "../../runner/progress.ts";
import { isDumb } from "./color.ts";
import { isVerbose } from "./verbose.ts";

type Stream = { readonly isTTY?: boolean; readonly columns: number; write(text: string): unknown };
type ShownProgress = Progress & { end(): void };

const BAR_CHARACTERS = 20;
/** Some CI servers end a job that has printed nothing for ten minutes. */
const HEARTBEAT_MS = 240_000;

export function progressOn(stream: Stream): ShownProgress {
  if (stream.isTTY && !isDumb()) return barOn(stream);
  const print = (text: string): void => void stream.write(`${escaped(text)}\n`);
  if (!isVerbose()) return heartbeat(print);
  return { step: print, scenario: (number, of, title) => print(`[${number}/${of}] ${title}`), end: () => undefined };
}

function barOn(stream: Stream): ShownProgress {
  const draw = (text: string): void => {
    stream.write(`\r\u001b[2K${escaped(text).slice(0, Math.max(10, stream.columns - 1))}`);
  };
  return {
    step: draw,
    scenario: (number, of, title) => {
      const done = Math.round(((number - 1) / of) * BAR_CHARACTERS);
      draw(`${"█".repeat(done)}${"░".repeat(BAR_CHARACTERS - done)} ${number}/${of} ${title}`);
    },
    end: () => draw(""),
  };
}

/** Prints the first step, the first scenario, and then only a periodic "still running" line. */
function heartbeat(print: (text: string) => void): ShownProgress {
  let latest = "";
  let hasScenario = false;
  let timer: NodeJS.Timeout | undefined;
  const note = (text: string, isPrinted: boolean): void => {
    latest = text;
    if (isPrinted) print(text);
    timer ??= setInterval(() => print(`still running: ${latest}`), HEARTBEAT_MS).unref();
  };
  return {
    step: (text) => note(text, latest === ""),
    scenario: (number, of, title) => {
      note(`[${number}/${of}] ${title}`, !hasScenario);
      hasScenario = true;
    },
    end: () => {
      clearInterval(timer);
      timer = undefined;
    },
  };
}
