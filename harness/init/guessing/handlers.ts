/**
 * Reads facts about a route from its code. Responses alone cannot show whether a service ignores its key or takes no
 * key at all.
 */

import { endsWithRoute } from "../../http/samples/route-words.ts";
import type { ProjectFiles, SourceFile } from "../../service/source/project-files.ts";
import { type Route, routesIn } from "../../service/source/routes.ts";

export interface HandlerFacts {
  /**
   * Where the code mentions an idempotency key. `own` is in the handler. `shared` is outside all handlers, as in a
   * middleware, so any route may read a key.
   */
  readonly key: "own" | "shared" | "none";
  /** The handler is written inline at its route, and does not read the body. */
  readonly ignoresBody: boolean;
  /** The handler's code. Empty if the route was not found in the source. */
  readonly code: string;
}

/**
 * Matches code that names an idempotency key. Excludes the word in prose, and keys that the service generates for its
 * outgoing calls.
 */
const NAMES_A_KEY =
  /idempoten(?:cy|ce)(?! [a-z])(?![-_]?key["'`]?\s*[:=]\s*f?["'`])|idempotent[-_(]|idempotent(?:key|token|id)|@idempotent/i;
const COMMENT = /^\s*(?:#|\/\/|\/?\*).*|\s(?:#|\/\/) .*/gm;
const READS_A_BODY =
  /body|form\b|payload|\bdata\b|re\w+\.(?:get_)?json\b(?<!res\.json)|request\.POST|(?<!async|function)(?<=\w)\(req(?:uest)?[,)]/i;

/**
 * Returns a function that looks up the handler for a path. The path may have a prefix, and any names or values for its
 * parameters.
 */
export function handlersIn(files: ProjectFiles): (path: string) => HandlerFacts {
  const handlers = routesIn(files).map((route) => ({ ...route, code: handlerOf(route) }));
  const outside = (source: SourceFile): string =>
    handlers.reduce((text, one) => (one.source === source ? text.replace(one.code, "") : text), source.text);
  const isShared = files.sources.some((source) => namesKey(source.text) && namesKey(outside(source)));
  return (path) => {
    const fitting = handlers.filter((one) => one.path !== "/" && endsWithRoute(path, one.path));
    const code = fitting.map((one) => one.code).join("\n");
    const mayBeOwn = fitting.length > 0 ? namesKey(code) : handlers.some((one) => namesKey(one.code));
    return {
      key: mayBeOwn ? "own" : isShared ? "shared" : "none",
      ignoresBody: /=>|\bfunction\b|\bdef \w+\([^:]*\):/.test(code) && !READS_A_BODY.test(code),
      code,
    };
  };
}

/**
 * The code of a handler: up to the next line that is not indented more than the route. For a decorator, includes the
 * function after it.
 */
function handlerOf({ source: { text }, code }: Route): string {
  const [before = ""] = /.*$/.exec(text.slice(0, Math.max(0, text.indexOf(code)))) ?? [];
  const [indent = ""] = /^[ \t]*/.exec(before) ?? [];
  const end = `\\n(?![ \\t]*(?:\\n|[)}\\]{@])|${indent}[ \\t])`;
  const isDecorator = `${before}${code}`.trimStart().startsWith("@");
  const parts = code.split(new RegExp(`(?=${end})`), 2);
  return isDecorator ? parts.join("").replace(/\n\s*\n[ \t]*@[\s\S]*/, "") : (parts[0] ?? "");
}

function namesKey(code: string): boolean {
  return NAMES_A_KEY.test(code.replaceAll(COMMENT, ""));
}
