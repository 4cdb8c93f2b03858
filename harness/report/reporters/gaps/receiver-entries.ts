/**
 * Adapts hints about `operations` settings for receivers of webhooks or messages. Those use `deliveries`, which has
 * fewer settings.
 */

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
