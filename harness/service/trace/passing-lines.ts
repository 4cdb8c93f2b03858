/**
 * Recognises source lines that only forward a request or a call, such as `next()` in a middleware. Reports leave them
 * out of stack traces, because the fix for a defect is never in such a line.
 */
import type { Source, SourceLine } from "../../core/source-line.ts";

/** Matches the line with which a middleware calls the next one. */
const MIDDLEWARE = /(?<![\w.])next(\.handle)?\(\)|\b(get_response|call_next)\(|\bapp\((scope|environ)\b/;
/** Matches the line with which a decorator calls the function that it wraps, in Python or JavaScript. */
const DECORATOR = /(?<![\w.])\w+\((\w+, )?\*args, \*\*kwargs\)|\(\.\.\.args\)(?! *(=>|\{))|\.apply\(this, arg/;
/** Matches the line with which an overridden `save` or `delete` of a model calls the ORM's method. */
const MODEL_METHOD = /\bsuper\(.*\)\.a?(save|delete)\(.*\*\*kwargs\)/;

/**
 * Removes the frames of middleware, decorators, and overridden `save` or `delete` methods from a stack. The result is
 * empty if the innermost frame is a middleware, because the handler that it called is then in a library.
 */
export function withoutPassingLines(source: Source, textOf: (line: SourceLine) => string): Source {
  const [inner, ...callers] = source.filter((one) => !DECORATOR.test(textOf(one)));
  if (inner === undefined || MIDDLEWARE.test(textOf(inner))) return [];
  const lines = [inner, ...callers.filter((one) => !MIDDLEWARE.test(textOf(one)))];
  const first = lines.findIndex((one) => !MODEL_METHOD.test(textOf(one)));
  return lines.slice(Math.max(0, first));
}
