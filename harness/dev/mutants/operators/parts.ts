/** Mutation operators that remove one component from a composite key or a request fingerprint. */
import type { SyntaxNode } from "@lezer/common";
import {
  ancestorsOf,
  type Change,
  childrenOf,
  type Operator,
  quoted,
  replaced,
  type Source,
  textOf,
} from "./source.ts";

const BINDING = /^(?:VariableDeclaration|AssignStatement|VarDecl|Property)$/;
const LIST = /^(?:ArrayExpression|TupleExpression|Interpolation|FormatReplacement)$/;
const VALUE = /^(?:VariableName|MemberExpression|SelectorExpr)$/;

export const withoutKeyPart: Operator = (source) => partsOf(source, /key/i, "a key");
export const withoutFingerprintField: Operator = (source) =>
  partsOf(source, /fingerprint|hash$|digest/i, "a fingerprint");

function partsOf(source: Source, names: RegExp, what: string): readonly Change[] {
  return source.nodes.flatMap((node): Change[] => {
    if (!VALUE.test(node.name) || !node.parent || !isComposing(source, node.parent)) return [];
    const binding = ancestorsOf(node).find((one) => BINDING.test(one.name) || one.type.is("Statement"));
    const [name] = binding && BINDING.test(binding.name) ? childrenOf(binding) : [];
    if (!name || node.from < name.to || !names.test(textOf(source, name))) return [];
    // Python before 3.12 allows no quotes of the same kind inside a format string.
    const constant = node.parent.name === "FormatReplacement" ? "0" : '"0"';
    return [{ does: `removes ${quoted(source, node)} from ${what}`, edits: [replaced(node, constant)] }];
  });
}

function isComposing(source: Source, list: SyntaxNode): boolean {
  const callee = /^Arg(List|uments)$/.test(list.name) && childrenOf(list).length > 1 && list.prevSibling;
  return callee ? /hash|sprint|join|fingerprint/i.test(textOf(source, callee)) : LIST.test(list.name);
}
