/**
 * Finds the environment variables that a startup error reports as missing or invalid. Retrying with the same values
 * would fail again.
 */
import { mainErrorIn } from "../process/log-errors.ts";

export const COMPLAINT =
  /requir|missing|not (set|defined|found|configured|provided)|undefined|unset|empty|must |needs? |KeyError|input_value=None|placeholder|\b(set the|please (set|define|provide))\b/i;
/**
 * Matches a variable name: `UPPER_SNAKE_CASE`, a pydantic field, a Spring placeholder, or one upper-case word after
 * "variable" or "KeyError".
 */
const NAME =
  /\b[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b|(?<=^\s*)[A-Za-z]\w+(?=\n\s*(?:Field required|.*input_value=None))|(?<=resolve placeholder ')[\w.-]+|(?<=(?:KeyError|variable):? ["']?)[A-Z]{3,}\b/gm;
const ERROR_CODE = /^(ERR|EAI)_|(^|_)(NOT|ERROR|INVALID|FAILED)(_|$)/;
/** How many lines of an error to read. A settings validator lists the bad variables below its first line. */
const FINDING_LINES = 12;
const END_OF_ERROR = /^\s*(at |File ")|\b(WARN(ING)?|INFO|DEBUG)\b/;

/** Removes what pydantic prints beside a missing field: the names and values of all the other settings. */
export function withoutOtherSettings(text: string): string {
  return text.replaceAll(/input_value=\{.*\}/g, "");
}

export function variableNamesIn(text: string): readonly string[] {
  const names = (withoutOtherSettings(text).match(NAME) ?? []).map((one) => one.toUpperCase().replaceAll(/\W/g, "_"));
  return [...new Set(names)].filter((one) => !ERROR_CODE.test(one));
}

/**
 * The variables that the log's main error complains about. Other lines are ignored, because warnings and code may
 * mention any variable.
 */
export function blamedVariables(log = ""): readonly string[] {
  const from = log.indexOf(mainErrorIn(log) ?? "");
  const lines = log.slice(from).split("\n").slice(0, FINDING_LINES);
  const end = lines.findIndex((line) => END_OF_ERROR.test(line));
  const error = lines.slice(0, end < 0 ? undefined : end).join("\n");
  return COMPLAINT.test(error) || /\binvalid\b/i.test(error) ? variableNamesIn(error) : [];
}

/**
 * Whether the error is about a variable that Idemproof's hooks do not set. A start without the hooks would then fail
 * too.
 */
export function blamesServiceVariable(log?: string): boolean {
  return blamedVariables(log).some((name) => !/^(IDEMPROOF_LINES|NODE_OPTIONS|PYTHONPATH)$/.test(name));
}
