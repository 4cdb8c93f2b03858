/** Decides which operation of the mix comes next. Even a short period of the load has the configured shares. */
import type { MixedOperation } from "./operation-mix.ts";

export interface Turn<Mixed = MixedOperation> {
  readonly mixed: Mixed;
  /** The operation's number among those with the same name, from 1. */
  readonly count: number;
}

export class Turns<Mixed extends { readonly share: number }> {
  readonly #all: readonly { readonly mixed: Mixed; credit: number; count: number }[];

  constructor({ operations }: { readonly operations: readonly Mixed[] }) {
    this.#all = operations.map((mixed) => ({ mixed, credit: 0, count: 0 }));
  }

  /** Smooth weighted round robin: the operation that is furthest behind its share goes first. */
  next(): Turn<Mixed> {
    let [best] = this.#all;
    if (best === undefined) throw new Error("a load sends at least one operation");
    for (const entry of this.#all) {
      entry.credit += entry.mixed.share;
      if (entry.credit > best.credit) best = entry;
    }
    best.credit -= 1;
    best.count += 1;
    return { mixed: best.mixed, count: best.count };
  }
}
