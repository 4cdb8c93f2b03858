/** Decides whether two responses describe the same operation, even if a replay has a different text. */

import { isDeepStrictEqual } from "node:util";
import { parseJson, valueAt } from "../../core/json.ts";
import { leavesIn, nameAt, operationName } from "../../http/samples/sample.ts";
import { OF_AN_ATTEMPT } from "../../model/target/english-words.ts";
import type { Exchange } from "./client.ts";

const ID = /(^|-)(id|sid|uuid|guid|number|no|token|ref|reference)$/;
/**
 * Amount fields are compared too. A duplicate effect may keep all ids and only increase a number, such as the quantity
 * in a cart.
 */
const AMOUNT = /\/(quantity|qty)$|^\/amount$/i;

export class Identity {
  /** The JSON pointers of the response fields with ids that the service generated. */
  readonly ids: readonly string[];
  /** False if all operations get the same response, so that a replay looks like a new execution. */
  readonly isVisible: boolean;

  readonly #amounts: readonly string[];

  /** Learns the id fields by comparing the responses to two different operations. */
  constructor(one: Exchange, other: Exchange) {
    const theirs = parseJson(other.answer.body.text);
    this.ids = leavesIn(one.answer.body.text)
      .filter(
        ({ pointer, value }) =>
          value !== valueAt(theirs, pointer) && ![one.reference, one.key].some((sent) => String(value).includes(sent)),
      )
      .map(({ pointer }) => pointer)
      .filter((pointer) => ID.test(operationName(nameAt(pointer))) && !OF_AN_ATTEMPT.test(nameAt(pointer)));
    this.#amounts = leavesIn(one.answer.body.text)
      .map(({ pointer }) => pointer)
      .filter((pointer) => AMOUNT.test(pointer));
    this.isVisible = this.ids.length > 0 || one.answer.headers["location"] !== other.answer.headers["location"];
  }

  /** True if both are successes and nothing indicates two different operations. */
  isSame(one: Exchange, other: Exchange): boolean {
    if (!one.isSuccess || !other.isSuccess) return false;
    const [mine, theirs] = [one, other].map(({ answer }) => parseJson(answer.body.text) ?? answer.body.text);
    const isEqual = (pointer: string): boolean => valueAt(mine, pointer) === valueAt(theirs, pointer);
    // Compares only fields that both have, because a replay may be shorter than the first response.
    const isInBoth = (pointer: string): boolean => [mine, theirs].every((body) => valueAt(body, pointer) !== undefined);
    if (this.ids.length > 0)
      return this.ids.some(isInBoth) && [...this.ids, ...this.#amounts].filter(isInBoth).every(isEqual);
    const places = new Set([one, other].flatMap(({ answer }) => answer.headers["location"] ?? []));
    return places.size < 2 && isDeepStrictEqual(mine, theirs);
  }
}
