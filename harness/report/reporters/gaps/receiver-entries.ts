/** Hints name entries of `operations`. A receiver of webhooks or messages has `deliveries`, which take fewer keys. */

const SHARED = /^operations(?=\.<name>\.(slow|fails)\b|: )/;
const ONLY_FOR_CLIENTS = /^(operations|callers)\b/;

/**
 * Converts a setting, or a line that starts with it, for a message receiver. Returns null if receivers have no such
 * setting.
 */
export function receiverEntry(entry: string): string | null {
  if (SHARED.test(entry)) return entry.replace(SHARED, "deliveries");
  return ONLY_FOR_CLIENTS.test(entry) ? null : entry;
}
