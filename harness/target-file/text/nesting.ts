/** Limits how deep a YAML file is nested, in its text and in its value. */
import { Lexer, Parser } from "yaml";
import { parseJson } from "../../core/json.ts";
import type { Mistake } from "../mistake.ts";

/** For JSON that is written as one text. The code that edits it exhausts the stack at a few thousand levels. */
const TEXT_DEPTH_MAX = 1000;

/** Uses the first stage of the parser, which is not recursive, so that deep texts cannot exhaust the stack. */
export function isTextDeeperThan(text: string, depth: number): boolean {
  const parser = new Parser();
  // One level of the file takes up to three places on the parser's own stack: a map, its pair, and a list in it.
  const most = depth * 3;
  for (const lexeme of new Lexer().lex(text)) {
    for (const _ of parser.next(lexeme));
    if (parser.stack.length > most) return true;
  }
  return false;
}

/** Also true for a value that contains itself, as an alias inside its own anchor makes one. */
export function isDeeperThan(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth === 0 || Object.values(value).some((inner) => isDeeperThan(inner, depth - 1));
}

export function deepBodies(value: unknown, path: readonly string[] = []): readonly Mistake[] {
  if (typeof value === "object" && value !== null)
    return Object.entries(value).flatMap(([name, inner]) => deepBodies(inner, [...path, name]));
  if (path.at(-1) !== "body" || !isDeeperThan(parseJson(String(value)), TEXT_DEPTH_MAX)) return [];
  return [
    { path, problem: `found JSON with more than ${TEXT_DEPTH_MAX} levels, expected fewer: remove the deep field` },
  ];
}
