/** Finds the variables that the error of a failed start blames. Another start with the same values would fail again. */
import { mainErrorIn } from "../process/log-errors.ts";

export const COMPLAINT =
  /requir|missing|not (set|defined|found|configured|provided)|undefined|unset|empty|must |needs? |KeyError|input_value=None|placeholder|\bset the\b/i;
/** A usual name, a field of pydantic, a placeholder of Spring, or a single word that the text calls a variable. */
const NAME =
  /\b[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b|(?<=^\s*)[a-z]\w+(?=\n\s*(?:Field required|.*input_value=None))|(?<=resolve placeholder ')[\w.-]+|(?<=(?:KeyError|variable):? ["']?)[A-Z]{3,}\b/gm;
const ERROR_CODE = /^(ERR|EAI)_|(^|_)(NOT|ERROR|INVALID|FAILED)(_|$)/;
/** A validator lists its findings below its headline. */
const FINDING_LINES = 12;
const END_OF_ERROR = /^\s*(at |File ")|\b(WARN(ING)?|INFO|DEBUG)\b/;

export function variableNamesIn(text: string): readonly string[] {
  const names = (text.match(NAME) ?? []).map((one) => one.toUpperCase().replaceAll(/\W/g, "_"));
  return [...new Set(names)].filter((one) => !ERROR_CODE.test(one));
}

/** Reads only the main error, because a warning or a line of code may name any variable. */
export function blamedVariables(log = ""): readonly string[] {
  const from = log.indexOf(mainErrorIn(log) ?? "");
  const lines = log.slice(from).split("\n").slice(0, FINDING_LINES);
  const end = lines.findIndex((line) => END_OF_ERROR.test(line));
  const error = lines.slice(0, end < 0 ? undefined : end).join("\n");
  return COMPLAINT.test(error) || /\binvalid\b/i.test(error) ? variableNamesIn(error) : [];
}

/** True if the error blames a variable that the hooks of Idemproof do not set, so a start without them would fail too. */
export function blamesServiceVariable(log?: string): boolean {
  return blamedVariables(log).some((name) => !/^(IDEMPROOF_LINES|NODE_OPTIONS|PYTHONPATH)$/.test(name));
}
