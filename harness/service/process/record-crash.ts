/** Writes a crash of the service into the history. Includes the log's last error, because a judge reads no files. */
import { readFileSync } from "node:fs";
import { dirname, relative } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { orElse } from "../../core/or-else.ts";
import type { RunContext } from "../run-context.ts";
import { withoutSecrets } from "../trace/source-excerpts.ts";
import { exitInWords } from "./exit-in-words.ts";
import { isErrorLine } from "./log-errors.ts";
import type { KeptProcess } from "./reaper.ts";

/** How many final log lines to search. Enough for a stack trace with an object dump. Earlier errors rarely matter. */
const LAST_LINES = 300;
const ERROR_CHARACTERS_MAX = 200;

type Recording = Pick<RunContext, "journal" | "now" | "secrets">;

/** Reads the log at once, because the run may end at this crash, and a restart appends to the same file. */
export function recordCrash({ journal, now, secrets }: Recording, process: KeptProcess, request?: string): void {
  if (!journal.isWritable || process.exit === null) return;
  const found = lastErrorOf(process);
  const crash = {
    request: request || undefined,
    exit: exitInWords(process.exit),
    log: relative(dirname(journal.path), process.log),
    ...(found && {
      error: withoutSecrets([found.text], secrets).join("").slice(0, ERROR_CHARACTERS_MAX),
      line: found.line,
    }),
  };
  journal.record({ type: "crashed", at: now(), crash });
}

function lastErrorOf({ log, logFromByte = 0 }: KeptProcess): { text: string; line: number } | undefined {
  const bytes = orElse(() => readFileSync(log), Buffer.alloc(0));
  const earlier = bytes.toString("utf8", 0, logFromByte).split("\n").length - 1;
  const lines = stripVTControlCharacters(bytes.toString("utf8", logFromByte)).split("\n");
  const at = lines.findLastIndex((line, index) => index >= lines.length - LAST_LINES && isErrorLine(line));
  const text = lines[at]?.trim();
  return text === undefined ? undefined : { text, line: earlier + at + 1 };
}
