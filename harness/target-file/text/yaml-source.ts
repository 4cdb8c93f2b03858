/** Parses YAML and keeps the position of each value, so that error messages can give a line number. */

import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseDocument,
  type YAMLMap,
} from "yaml";
import { isDeeperThan } from "../../core/depth.ts";
import { messageOf } from "../../core/fail.ts";
import { lineOf, type Mistake } from "../mistake.ts";
import { duplicateNames } from "./duplicate-names.ts";
import { COMMENT } from "./foreign-text.ts";
import { isTextDeeperThan } from "./nesting.ts";
import { keepAsTyped } from "./typed-scalars.ts";
import { brokenReferences, isMerge } from "./yaml-references.ts";
import { syntaxProblems } from "./yaml-syntax.ts";

export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface PlacedProblem extends Position {
  readonly problem: string;
  /** Omitted if the problem is in the YAML syntax and not in a value. */
  readonly mistake?: Mistake;
}

/**
 * The limit for YAML aliases. With more, a small file could expand to gigabytes, and no target file needs that many.
 */
const ALIASES_MAX = 100;
/**
 * The nesting limit, which is deeper than any request body. Deeper values could overflow the stack in recursive
 * functions.
 */
const DEPTH_MAX = 64;
const TOO_DEEP = `found values nested more than ${DEPTH_MAX} deep`;

export class YamlSource {
  readonly #document: Document | null;
  readonly #text: string;
  readonly #lines = new LineCounter();
  /** A cache of the pairs by name, for each map that was searched. */
  readonly #pairs = new Map<YAMLMap, ReadonlyMap<string, Pair>>();
  /** The parsed document, or undefined if the YAML is invalid. */
  readonly value: unknown;
  readonly problems: readonly PlacedProblem[];

  constructor(text: string) {
    const problems: PlacedProblem[] = [];
    this.#text = text;
    this.#document = this.#parse(text, problems);
    this.value = this.#read(this.#document, problems);
    this.problems = problems;
  }

  /**
   * Returns the position of the value at a path, or of its key with `isName`. For a missing value, returns the position
   * of the nearest parent's key.
   */
  positionOf(path: readonly PropertyKey[], isName = false): Position {
    let node: Node | null | undefined = this.#document?.contents;
    let offset = node?.range?.[0] ?? 0;
    for (const [index, name] of path.entries()) {
      const step = this.#step(node, name);
      if (step === undefined) break;
      const isLast = index === path.length - 1;
      node = step.value;
      offset = isLast && !isName && step.value?.range ? step.value.range[0] : step.offset;
    }
    return this.#position(offset);
  }

  placed(mistake: Mistake): PlacedProblem {
    return { ...this.positionOf(mistake.path, mistake.isName), problem: lineOf(mistake), mistake };
  }

  /**
   * Returns the source text of the scalar at a path. It keeps escapes, and the line breaks that YAML folds into spaces.
   */
  typedTextAt(path: readonly PropertyKey[]): string | undefined {
    const root: Node | null | undefined = this.#document?.contents;
    const node = this.#resolve(path.reduce((parent, name) => this.#step(parent, name)?.value, root));
    if (!isScalar(node) || !node.range) return undefined;
    const typed = this.#text.slice(node.range[0], node.range[1]);
    if (node.type === "PLAIN") return typed;
    return node.type?.startsWith("QUOTE") ? typed.slice(1, -1) : typed.slice(typed.indexOf("\n") + 1);
  }

  /** Returns null after an error that makes the rest of the document unreliable. */
  #parse(text: string, problems: PlacedProblem[]): Document | null {
    if (isTextDeeperThan(text, DEPTH_MAX)) {
      problems.push({ line: 1, column: 1, problem: TOO_DEEP });
      return null;
    }
    const options = { lineCounter: this.#lines, prettyErrors: false, merge: true, logLevel: "error" } as const;
    const document = parseDocument(text, { ...options, uniqueKeys: false });
    document.errors = [...document.errors, ...duplicateNames(document)].sort((one, other) => one.pos[0] - other.pos[0]);
    for (const { offset, problem } of syntaxProblems(document, text)) {
      problems.push({ ...this.#position(offset), problem });
    }
    // Give up, because the parser has read a `//` comment as part of a name.
    if (problems.some(({ problem }) => problem === COMMENT)) return null;
    // Continue if the only errors are duplicate keys, because the rest of the document is still reliable.
    return document.errors.every(({ code }) => code === "DUPLICATE_KEY") ? document : null;
  }

  #read(document: Document | null, problems: PlacedProblem[]): unknown {
    if (document === null) return undefined;
    const broken = brokenReferences(document);
    problems.push(...broken.map(({ offset, problem }) => ({ ...this.#position(offset), problem })));
    if (broken.length > 0) return undefined;
    try {
      keepAsTyped(document);
      const value: unknown = document.toJS({ maxAliasCount: ALIASES_MAX });
      if (!isDeeperThan(value, DEPTH_MAX)) return value;
      problems.push({ line: 1, column: 1, problem: TOO_DEEP });
    } catch (error) {
      problems.push({ line: 1, column: 1, problem: unreadable(error) });
    }
    return undefined;
  }

  #step(node: Node | null | undefined, name: PropertyKey): { value: Node | null; offset: number } | undefined {
    const resolved = this.#resolve(node);
    if (isSeq(resolved)) {
      const item = resolved.items[Number(name)];
      return isNode(item) ? { value: item, offset: item.range?.[0] ?? 0 } : undefined;
    }
    if (!isMap(resolved)) return undefined;
    const pair = this.#pairIn(resolved, String(name));
    if (pair === undefined) return undefined;
    const offset = isNode(pair.key) ? (pair.key.range?.[0] ?? 0) : 0;
    return { value: isNode(pair.value) ? pair.value : null, offset };
  }

  /** Finds a key-value pair in the map itself, or else in a map that `<<` merges into it. */
  #pairIn(map: YAMLMap, name: string): Pair | undefined {
    const pairs = this.#pairs.get(map) ?? new Map(map.items.map((pair) => [nameOf(pair), pair]));
    this.#pairs.set(map, pairs);
    const own = pairs.get(name);
    if (own) return own;
    for (const { value } of map.items.filter(isMerge)) {
      const source = this.#resolve(isNode(value) ? value : null);
      for (const one of isSeq(source) ? source.items : [source]) {
        const merged = this.#resolve(isNode(one) ? one : null);
        const found = isMap(merged) ? this.#pairIn(merged, name) : undefined;
        if (found) return found;
      }
    }
    return undefined;
  }

  #resolve(node: Node | null | undefined): Node | null | undefined {
    return isAlias(node) && this.#document ? node.resolve(this.#document) : node;
  }

  #position(offset: number): Position {
    const { line, col } = this.#lines.linePos(offset);
    return { line: Math.max(line, 1), column: Math.max(col, 1) };
  }
}

export function nameOf({ key }: Pair): string {
  return String(isScalar(key) ? key.value : key);
}

function unreadable(error: unknown): string {
  return /excessive alias count/i.test(messageOf(error))
    ? `found more than ${ALIASES_MAX} values made by aliases (*name), expected a plain file`
    : `found invalid YAML: ${messageOf(error)}`;
}
