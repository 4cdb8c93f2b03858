/**
 * A source file with its syntax tree. It gives the operators one interface to JavaScript, TypeScript, Python, and Go.
 */
import { extname } from "node:path";
import type { SyntaxNode } from "@lezer/common";
import { parser as go } from "@lezer/go";
import { parser as javascript } from "@lezer/javascript";
import { parser as python } from "@lezer/python";

export type Language = "javascript" | "python" | "go";

export interface Range {
  readonly from: number;
  readonly to: number;
}

export interface Edit extends Range {
  readonly text: string;
}

export interface Source {
  readonly language: Language;
  readonly text: string;
  /** All syntax nodes, in source order. */
  readonly nodes: readonly SyntaxNode[];
}

/** One possible mutation of a source file, with the text edits that apply it. */
export interface Change {
  /** Describes the mutation, starting with a verb, such as "removes `for update`". */
  readonly does: string;
  readonly edits: readonly [Edit, ...Edit[]];
}

export type Operator = (source: Source) => readonly Change[];

const PARSERS = { javascript: javascript.configure({ dialect: "ts" }), python, go };
const STRINGS = ["String", "TemplateString", "FormatString"];
const QUOTED_CHARACTERS = 90;

export function languageOf(path: string): Language {
  const ending = extname(path);
  if (/^\.[cm]?[jt]s$/.test(ending)) return "javascript";
  if (ending === ".py") return "python";
  if (ending === ".go") return "go";
  throw new Error(`found ${path}, expected a file in JavaScript, TypeScript, Python, or Go`);
}

export function sourceOf(path: string, text: string): Source {
  const language = languageOf(path);
  const nodes: SyntaxNode[] = [];
  // The Go parser does not end a statement after `true`, `false`, or `nil`. Upper case turns them into identifiers of
  // the same length, after which it does.
  const parsed = language === "go" ? text.replaceAll(/\b(true|false|nil)$/gm, (word) => word.toUpperCase()) : text;
  PARSERS[language].parse(parsed).iterate({ enter: ({ node }) => void nodes.push(node) });
  return { language, text, nodes };
}

export function textOf({ text }: Source, { from, to }: Range): string {
  return text.slice(from, to);
}

/** Returns the code in `range` as one shortened line in backticks, for the description of a mutation. */
export function quoted(source: Source, range: Range): string {
  const line = textOf(source, range).replaceAll(/\s+/g, " ").trim();
  return `\`${line.length > QUOTED_CHARACTERS ? `${line.slice(0, QUOTED_CHARACTERS)}…` : line}\``;
}

export function replaced({ from, to }: Range, text: string): Edit {
  return { from, to, text };
}

export function edited(text: string, edits: readonly Edit[]): string {
  const lastFirst = edits.toSorted((one, other) => other.from - one.from);
  return lastFirst.reduce((result, edit) => result.slice(0, edit.from) + edit.text + result.slice(edit.to), text);
}

export function stringsOf({ nodes }: Source): readonly SyntaxNode[] {
  return nodes.filter(
    (node) => STRINGS.includes(node.name) && !ancestorsOf(node).some(({ name }) => STRINGS.includes(name)),
  );
}

/** Returns the ancestors of a node, starting with its parent. */
export function ancestorsOf({ parent }: SyntaxNode): readonly SyntaxNode[] {
  return parent ? [parent, ...ancestorsOf(parent)] : [];
}

/** Returns the children of a node, except punctuation, keywords, and comments. */
export function childrenOf(node: SyntaxNode): readonly SyntaxNode[] {
  const children: SyntaxNode[] = [];
  for (let child = node.firstChild; child; child = child.nextSibling) children.push(child);
  return children.filter(({ name }) => /^[A-Z]/.test(name) && !/Comment$|^Interpolation(Start|End)$/.test(name));
}

export function nodesIn({ nodes }: Source, { from, to }: Range): readonly SyntaxNode[] {
  return nodes.filter((node) => node.from >= from && node.to <= to);
}

/** `pattern` needs the flag `g`. */
export function matchesIn(
  source: Source,
  range: Range,
  pattern: RegExp,
): readonly (Range & { groups: readonly string[] })[] {
  return [...textOf(source, range).matchAll(pattern)].map((match) => ({
    from: range.from + match.index,
    to: range.from + match.index + match[0].length,
    groups: match.slice(1),
  }));
}

export function wholeOf({ text }: Source): Range {
  return { from: 0, to: text.length };
}

export function indentAt({ text }: Source, position: number): string {
  return /^[ \t]*/.exec(text.slice(text.lastIndexOf("\n", position - 1) + 1))?.[0] ?? "";
}
