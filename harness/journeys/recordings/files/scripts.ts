/** Finds the variables that a Postman or JetBrains script sets from a response. Scripts are never executed. */

import { pointerTo } from "../../../core/json.ts";
import type { Source } from "../../../http/actions/offers.ts";

export const SETTER =
  /(?:(?:pm|client|request)\.(?:environment|collectionVariables|globals?|variables)\.set|postman\.set\w+Variable)/
    .source;
const SET = new RegExp(`${SETTER}\\(\\s*(["'\`])([^"'\`]+)\\1\\s*,\\s*([^;\\n]+)`, "g");
const DECLARATION = /\b(?:const|let|var)\s+(\w+|\{[\w\s,:]+\})\s*=\s*([^;\n]+)/g;
const BODY =
  /^(pm\.response\.json\(\)|JSON\.parse\((responseBody|pm\.response\.text\(\))\)|response\.(parsedB|b)ody|\w+)/;
const STEPS = /^(\??\.[\w$]+(?![\w$(])|(\?\.)?\[(\d+|"[^"]*"|'[^']*')\])*/;
const HEADER = /^(?:(?:pm\.)?response\.headers\.(?:get|valueOf)|postman\.getResponseHeader)\(\s*["']([\w-]+)/;

/** The names of all variables that the script sets, however it computes them. */
export function namesSetBy(script: string): readonly string[] {
  return [...script.matchAll(SET)].map(([, , name = ""]) => name);
}

export function capturesIn(script: string): Readonly<Record<string, Source>> {
  const pointers = new Map<string, string>();
  for (const [, names = "", expression = ""] of script.matchAll(DECLARATION)) {
    const pointer = pointerIn(expression, pointers);
    if (pointer === undefined) continue;
    if (!names.startsWith("{")) pointers.set(names, pointer);
    else
      for (const [, field = "", name = field] of names.matchAll(/(\w+)(?:\s*:\s*(\w+))?/g))
        pointers.set(name, pointer + pointerTo(field));
  }
  const captures = [...script.matchAll(SET)].flatMap(([, , name = "", expression = ""]): [string, Source][] => {
    const header = HEADER.exec(expression)?.[1]?.toLowerCase();
    const value = pointerIn(expression.replace(/^String\(/, ""), pointers);
    return header !== undefined ? [[name, { header }]] : value ? [[name, { value }]] : [];
  });
  return Object.fromEntries(captures);
}

/** Converts a JavaScript property path to a JSON pointer: `.data[0].id` becomes `/data/0/id`. */
export function pointerOf(steps: string): string {
  return [...steps.matchAll(/"([^"]*)"|'([^']*)'|([\w$-]+)/g)]
    .map(([, double, single, plain]) => pointerTo(double ?? single ?? plain ?? ""))
    .join("");
}

/** Returns undefined if the expression is not a part of the response body. */
function pointerIn(expression: string, known: ReadonlyMap<string, string>): string | undefined {
  const [start = ""] = BODY.exec(expression) ?? [];
  const base = /^\w*$/.test(start) ? known.get(start) : "";
  return base === undefined ? undefined : base + pointerOf(STEPS.exec(expression.slice(start.length))?.[0] ?? "");
}
