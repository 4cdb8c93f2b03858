/** Reads the log lines that the service's processes write during a period, and shortens them for a trace. */
import { open, stat } from "node:fs/promises";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { aroundErrors } from "../../core/around-errors.ts";
import type { TracedLog } from "../../model/run/trace.ts";

export type LogSource = Pick<TracedLog, "process" | "file">;

const BYTES_MAX = 256 * 1024;
/** Keep both ends of a long log: Node.js prints an error's message first, and Python prints it last. */
const FIRST_LINES = 12;
const LAST_LINES = 18;
const LINE_CHARACTERS_MAX = 300;

/**
 * Matches a stack frame in a library or in the runtime. Such frames are removed, so that only the service's own remain.
 */
const FOREIGN_FRAME =
  /^\s+(at |File "|from )(.*(node_modules|node:|site-packages|\.pyx"|\/lib\/python|<frozen|\/gems\/|<anonymous>\)?$)|(java|jdk|org\.(apache|springframework))\.)/;

export interface FollowedLogs {
  /** Stops following the logs for which `isEnded` is true. Default: all logs. */
  end(isEnded?: (source: LogSource) => boolean): Promise<void>;
  read(): Promise<readonly TracedLog[]>;
}

export async function followLogs(
  directory: string,
  sources: readonly LogSource[],
  clean: (text: string) => string,
): Promise<FollowedLogs> {
  const sizes = (): Promise<number[]> => Promise.all(sources.map(({ file }) => sizeOf(join(directory, file))));
  const starts = await sizes();
  let ends: readonly (number | undefined)[] = [];
  return {
    async end(isEnded = () => true) {
      const now = await sizes();
      ends = sources.map((source, index) => ends[index] ?? (isEnded(source) ? now[index] : undefined));
    },
    async read() {
      const logs = sources.map(async (source, index) => {
        const text = await textBetween(join(directory, source.file), starts[index] ?? 0, ends[index] ?? 0);
        return { ...source, ...excerptOf(clean(stripVTControlCharacters(text))) };
      });
      return (await Promise.all(logs)).filter(({ lines }) => lines.length > 0);
    },
  };
}

/** Returns 0 for a missing file, because a process has no log file until it writes. */
async function sizeOf(path: string): Promise<number> {
  return (await stat(path).catch(() => null))?.size ?? 0;
}

async function textBetween(path: string, start: number, end: number): Promise<string> {
  const length = Math.min(end - start, BYTES_MAX);
  if (length <= 0) return "";
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, start);
  const text = buffer.toString("utf8", 0, bytesRead);
  // Drop an incomplete last line. It may end with part of a secret, which redaction would miss.
  return text.slice(0, text.lastIndexOf("\n") + 1);
}

function excerptOf(text: string): Pick<TracedLog, "lines" | "omitted"> {
  const all = text.split(/\r?\n/).filter((line) => line.trim() !== "");
  const own = aroundErrors(withoutForeignFrames(all), FIRST_LINES + LAST_LINES);
  const kept = own.length <= FIRST_LINES + LAST_LINES ? own : [...own.slice(0, FIRST_LINES), ...own.slice(-LAST_LINES)];
  return {
    lines: kept.map((line) => (line.length > LINE_CHARACTERS_MAX ? `${line.slice(0, LINE_CHARACTERS_MAX)}…` : line)),
    omitted: all.length - kept.length,
  };
}

/** Removes library frames, and the more deeply indented source line that Python prints below each. */
function withoutForeignFrames(lines: readonly string[]): readonly string[] {
  let foreignIndent = Infinity;
  return lines.filter((line) => {
    const indent = line.search(/\S/);
    if (indent > foreignIndent) return false;
    foreignIndent = FOREIGN_FRAME.test(line) ? indent : Infinity;
    return foreignIndent === Infinity && !/^[\s^~]+$/.test(line);
  });
}
