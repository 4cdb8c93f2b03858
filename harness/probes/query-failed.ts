import { messageOf } from "../core/fail.ts";

/** The database refused one query. `index` is its position in the list. */
export class QueryFailed extends Error {
  readonly index: number;

  constructor(index: number, cause: unknown) {
    super(messageOf(cause), { cause });
    this.index = index;
  }
}
