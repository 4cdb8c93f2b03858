/** Finds aliases without an anchor, and merges of values that are not maps. The parser reports them without a position. */
import { type Document, isAlias, isMap, isNode, isScalar, isSeq, type Pair, visit } from "yaml";

export interface ProblemAtOffset {
  readonly offset: number;
  readonly problem: string;
}

export function brokenReferences(document: Document): readonly ProblemAtOffset[] {
  const problems: ProblemAtOffset[] = [];
  visit(document, {
    Alias: (_, alias) => {
      if (alias.resolve(document) !== undefined) return;
      const problem = `found the alias *${alias.source}, expected its anchor &${alias.source} before it`;
      problems.push({ offset: alias.range?.[0] ?? 0, problem });
    },
    Pair: (_, pair) => {
      if (!isMerge(pair) || !isNode(pair.value)) return;
      const value = isAlias(pair.value) ? pair.value.resolve(document) : pair.value;
      if (value === undefined || isMap(value) || isSeq(value)) return;
      const problem = "<<: found a value, expected an alias of a map such as *name";
      problems.push({ offset: pair.value.range?.[0] ?? 0, problem });
    },
  });
  return problems;
}

export function isMerge({ key }: Pair): boolean {
  return isScalar(key) && (key.value === "<<" || typeof key.value === "symbol");
}
