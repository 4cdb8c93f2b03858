/** Decides which operation of the mix comes next. Every short stretch of the load has the shares of the whole. */
import type { MixedOperation, OperationMix } from "./operation-mix.ts";

export interface Turn {
  readonly mixed: MixedOperation;
  /** Among the operations with its name, from 1. */
  readonly count: number;
}

export class Turns {
  readonly #all: readonly [Entry, ...Entry[]];

  constructor({ operations: [first, ...others] }: Pick<OperationMix, "operations">) {
    this.#all = [entryOf(first), ...others.map(entryOf)];
  }

  /** Smooth weighted round robin: the operation that is furthest behind its share goes first. */
  next(): Turn {
    let [best] = this.#all;
    for (const entry of this.#all) {
      entry.credit += entry.mixed.share;
      if (entry.credit > best.credit) best = entry;
    }
    best.credit -= 1;
    best.count += 1;
    return { mixed: best.mixed, count: best.count };
  }
}

interface Entry {
  readonly mixed: MixedOperation;
  credit: number;
  count: number;
}

function entryOf(mixed: MixedOperation): Entry {
  return { mixed, credit: 0, count: 0 };
}
