/** Finds the lines of a log that say what went wrong, among stack traces, dumps of objects, and later messages. */

/**
 * How many error lines are shown, so that they do not hide the log's tail. The first show the cause, and the last what
 * ended the process.
 */
const SHOWN = { first: 2, last: 3 };
const ERROR_LINE =
  /\w(Error|Exception)\b|\b(error|exception|fatal|panic)(:|\]| \[| TS\d| in thread)|\b(Error|ERROR|FATAL|SEVERE|CRITICAL|Caused by)\b|"(error|fatal)"|level=(error|fatal)|"level":[56]0\b|: (command )?not found$/;
/** Stack frames, source lines, and dumped properties. They may contain the word "error" without describing one. */
const TRACE_LINE =
  /^\s*(at |File "|raise |except\b|throw |Emitted 'error' event|\(Background on this error|npm (error|ERR!)|During handling|The above exception)|Error(\.\w+)?\(|^\s*(class|function|const|if) .*[{:;]$|^\s+(severity|name|level|stack|type): /;
/**
 * Matches an exception line, such as `TypeError: x` or `Caused by: java.net.ConnectException`, but not a line that only
 * mentions an error.
 */
const EXCEPTION_LINE = /^\s*(Caused by: )?[\w.$]*(Error|Exception)\b( \[\w+\])?(:|$)/i;
const CAUSE_LINE = /^\s*(Caused by:|\[cause\]:)/;

export function isErrorLine(line: string): boolean {
  return ERROR_LINE.test(line) && !TRACE_LINE.test(line);
}

/** Normalises a line, so that lines that differ only in times, counters, and ids become equal. */
export function shapeOf(line: string): string {
  return line
    .replaceAll(/[\w+/=-]{16,}/g, (word) => (/[a-z][A-Z]/.test(word) && /[A-Z]{2}|\d/.test(word) ? "#" : word))
    .replaceAll(/\w*\d\w*/g, "#")
    .replaceAll(/\b[a-f]{4,}\b/gi, "#")
    .replaceAll(/[^\p{L}]+/gu, " ")
    .trim();
}

/** The errors among `earlier` that `tail` does not repeat, in their order. */
export function errorsBefore(earlier: readonly string[], tail: readonly string[]): readonly string[] {
  const seen = new Set(tail.map(shapeOf));
  const errors = earlier.filter((line) => {
    if (!isErrorLine(line) || seen.has(shapeOf(line))) return false;
    seen.add(shapeOf(line));
    return true;
  });
  return errors.filter((_, index) => index < SHOWN.first || index >= errors.length - SHOWN.last);
}

/** The one line that most likely says why a command failed: the root of a chain of causes, or else the first error. */
export function mainErrorIn(log: string): string | undefined {
  const lines = log.split("\n").filter((line) => line.trim() !== "");
  const errors = lines.filter(isErrorLine);
  const root = errors.findLast((line) => CAUSE_LINE.test(line));
  const plain = lines.findLast((line) => !TRACE_LINE.test(line));
  return (root ?? errors.find((line) => EXCEPTION_LINE.test(line)) ?? errors[0] ?? plain)?.trim();
}
