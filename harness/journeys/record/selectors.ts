/** Lists the parts of a request that may select its handler, such as `save` in `/json?func=save`. */

import { fieldsOf } from "../../http/actions/request/exact-request.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { isSecretOrCardField } from "../../model/text/secret-names.ts";
import { segmentsOf } from "./route-names.ts";

const USUAL_FIELD =
  /^[_-]?(func(tion)?|fn|act(ion)?|op(eration)?|cmd|command|do|handler|intent|proc(edure)?)(_?name)?$/i;
const HEADERS = ["soapaction", "x-amz-target"];
/** Matches an identifier or a path. It allows digits only in a version such as `v2`, because generated values have digits too. */
const NAME = /^(?=.{2,80}$)\/?\p{L}(?:[\p{L}_./:|-]|(?<=[vV]\d?)\d)*$/u;
/** Matches names such as `ClaimReward`, `claimVIPRewardV2`, or `shop.v1.Orders`, but seldom random letters. */
const CAMEL_CASE = /^(?=.+[A-Z])[A-Za-z][a-z]+(?:\.?[A-Z]{1,5}[a-z]+|\.[a-z]{2,}|\.?[vV]\d+)+[A-Z]{0,4}$/;
/** Matches `create` in `mutation { pages { create(…) } }`. The outer field has no arguments, so it is a namespace. */
const NAMESPACED_MUTATION = /^\s*mutation[^{]*\{\s*(?:\w+\s*:\s*)?\w+\s*\{\s*(?:\w+\s*:\s*)?(\w+)\s*\(/;

export interface Selector {
  /** A JSON pointer, the name of a header, or the index of a segment of the path. */
  readonly slot: string | number;
  readonly word: string;
  /**
   * Why `word` may select a handler. "slot": its field or header has a typical name, such as `action`.
   * "word": the value itself looks like a function name, such as `ClaimReward`.
   */
  readonly hint: "slot" | "word" | undefined;
  /** Whether the word is in the query, and so in the request's address. */
  readonly isInQuery?: boolean;
}

export function selectorsIn(request: HttpRequest): readonly Selector[] {
  const inPath = segmentsOf(request).map(
    (word, slot): Selector => ({ slot, word, hint: CAMEL_CASE.test(word) ? "word" : undefined }),
  );
  const query = new URLSearchParams(request.path.split("?")[1]);
  // A name without a value is the word itself, as in `/cart?/checkout`.
  const [word] = [...query].find(([name, value]) => value === "" && !request.path.includes(`${name}=`)) ?? [];
  const inQuery: Selector[] = word ? [{ slot: "?", word, hint: undefined, isInQuery: true }] : [];
  const inFields = [...fieldsOf(request)].flatMap(([slot, word]): Selector | [] => {
    const name = slot.slice(1);
    if (name.includes("/") || isSecretOrCardField(name)) return [];
    // Accept a field `method` only if its value looks like a function, because it may also be a payment method.
    const isFunction = name === "method" && isName(word) && (CAMEL_CASE.test(word) || word.includes("."));
    const hint = USUAL_FIELD.test(name) ? "slot" : isFunction ? "word" : undefined;
    return { slot, word, hint, isInQuery: query.has(name) };
  });
  const inHeaders = HEADERS.flatMap((slot): Selector | [] => {
    const word = request.headers[slot]?.split(/\W/).findLast(Boolean);
    return word ? { slot, word, hint: "slot" } : [];
  });
  return [...inPath, ...inHeaders, ...inFields, ...inQuery];
}

/** Returns the GraphQL mutation that a request calls inside a namespace, if it has one. */
export function namespacedMutationIn(request: HttpRequest): readonly Selector[] {
  const word = NAMESPACED_MUTATION.exec(fieldsOf(request).get("/query") ?? "")?.[1];
  return word === undefined ? [] : [{ slot: "/query", word, hint: "slot" }];
}

export function isName(word: string): boolean {
  return NAME.test(word);
}

/** Returns the words of a request that look like a handler's name, judging by the request alone. */
export function likelyHandlerOf(request: HttpRequest): string {
  return [...selectorsIn(request), ...namespacedMutationIn(request)]
    .flatMap(({ word, hint }) => (hint && isName(word) ? word : []))
    .join(" ");
}
