/** A run that has seen no effect, and knows a store that it does not watch, names that store as the reason. */

/** `sentence`: one of those that say what a run has left out. */
export function namesUnwatchedStore(sentence: string): boolean {
  return /^writes to .+ are not watched$/.test(sentence);
}

/** Null: the run knows no such store. */
export function unwatchedStoreReason(omitted: readonly string[]): string | null {
  const stores = omitted.filter(namesUnwatchedStore);
  return stores.length === 0
    ? null
    : `${stores.join(", and ")}: read the effects there with \`effects: { command: … }\``;
}
