/** Limits how deep a YAML file is nested, in its text and in its value. */

import { Lexer, Parser } from "yaml";
import { isDeeperThan, JSON_DEPTH_MAX } from "../../core/depth.ts";
import { parseJson } from "../../core/json.ts";
import type { Mistake } from "../mistake.ts";

/**
 * Checks the nesting depth with only the parser's first stage. That stage is not recursive, so deep input cannot
 * overflow the stack.
 */
export function isTextDeeperThan(text: string, depth: number): boolean {
  const parser = new Parser();
  // Each nesting level uses up to three entries of the parser's stack: a map, its key-value pair, and a list.
  const most = depth * 3;
  for (const lexeme of new Lexer().lex(text)) {
    for (const _ of parser.next(lexeme));
    if (parser.stack.length > most) return true;
  }
  return false;
}

export function deepBodies(value: unknown, path: readonly string[] = []): readonly Mistake[] {
  if (typeof value === "object" && value !== null)
    return Object.entries(value).flatMap(([name, inner]) => deepBodies(inner, [...path, name]));
  if (path.at(-1) !== "body" || !isDeeperThan(parseJson(String(value)), JSON_DEPTH_MAX)) return [];
  return [
    { path, problem: `found JSON with more than ${JSON_DEPTH_MAX} levels, expected fewer: remove the deep field` },
  ];
}
