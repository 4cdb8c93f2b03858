/**
 * Names a block of code by its function and its condition, such as `Wallet.pay > if amount`. The name has no line
 * numbers or numeric values, so most edits do not change it.
 */
import { truncated } from "../../../core/truncated.ts";
import { declaredRoutesOf } from "../syntax/declared-routes.ts";
import { type Branch, type CallSite, isClass, nodesAround, type SyntaxNode } from "../syntax/syntax-node.ts";

/**
 * A code block is named after its condition, such as `if amount`. This limits the number of words in that name, because
 * users read such names in the target file.
 */
const WORDS_MAX = 6;
const CONDITION_CHARACTERS_MAX = 100;

/** Names the function that contains this code, such as `POST /orders` or `Wallet.pay`. Undefined outside a function. */
export function functionNameOf(node: SyntaxNode): string | undefined {
  const around = nodesAround(node);
  const inner = around.find((one) => one.defines === "function" || declaredRoutesOf(one));
  const routes = inner && declaredRoutesOf(inner);
  if (routes && inner?.names[0] === undefined) return `${routes.methods.join(",")} ${routes.paths[0] ?? ""}`.trim();
  const name = (inner ?? around.findLast(({ kind }) => kind === "definition"))?.names[0];
  const owner = inner?.kind === "member" ? around.find(isClass)?.names[0] : undefined;
  return owner && name ? `${owner}.${name}` : name;
}

/** Lists the branches around a call, such as `if` blocks, from the outermost one in its function. */
export function branchesOf({ node, from, to }: CallSite): readonly Branch[] {
  const around = nodesAround(node);
  const end = around.findIndex((one) => one.defines === "function" || declaredRoutesOf(one));
  return around
    .slice(0, end < 0 ? undefined : end)
    .flatMap(({ branches }) => branches)
    .filter((one) => one.from <= from && to <= one.to)
    .sort((a, b) => a.from - b.from);
}

/** Returns a branch's condition as written in the source, such as `if amount > 100`. */
export function conditionOf({ keyword, test }: Branch, text: string): string {
  const whole = `${keyword} ${test ? text.slice(test.from, test.to) : ""}`.replace(/\s+/g, " ").trim();
  return truncated(whole, CONDITION_CHARACTERS_MAX);
}

/** Returns a branch's condition without numbers and symbols. For example, `if (amount > 100)` gives `if amount`. */
export function conditionNameOf({ keyword, test }: Branch, text: string): string {
  const condition = text.slice(test?.from ?? 0, test?.to ?? 0).replace(/!==?|(?<![\w)\]!])!(?!!)/g, " not ");
  const words = condition.replaceAll("?.", ".").match(/(?<![\p{L}\d_$])[\p{L}_$][\p{L}\d_$]*(\.[\p{L}\d_$]+)*/gu);
  return [keyword, ...(words ?? []).slice(0, WORDS_MAX)].join(" ");
}
