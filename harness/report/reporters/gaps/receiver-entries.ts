/** Hints name entries of `operations`. A receiver of webhooks or messages has `deliveries`, which take fewer keys. */

const SHARED = /^operations(?=\.<name>\.(slow|fails)\b|: )/;
const ONLY_FOR_CLIENTS = /^(operations|callers)\b/;

/** The same entry of the target file, or a line that starts with it, for a receiver. Null: it has no such entry. */
export function receiverEntry(entry: string): string | null {
  if (SHARED.test(entry)) return entry.replace(SHARED, "deliveries");
  return ONLY_FOR_CLIENTS.test(entry) ? null : entry;
}
