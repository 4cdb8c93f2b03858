import { messageOf } from "../../core/fail.ts";

/** Thrown when one of several queries fails. `index` is that query's position in the list of queries. */
export class QueryFailed extends Error {
  readonly index: number;

  constructor(index: number, cause: unknown) {
    super(messageOf(cause), { cause });
    this.index = index;
  }
}
