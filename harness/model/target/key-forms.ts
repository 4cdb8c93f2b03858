/** Lists the forms in which a service may store or forward an idempotency key, such as its hashes. */
import { hash } from "node:crypto";

const HASHES = ["md5", "sha1", "sha256", "sha512"] as const;
const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/**
 * Returns the key and its hexadecimal hashes. For a UUID, also returns the two hexadecimal forms that a binary column
 * may show: its 16 bytes, and the bytes of its text.
 */
export function formsOfKey(key: string): readonly string[] {
  const bytes = UUID.test(key) ? [key.toLowerCase().replaceAll("-", ""), Buffer.from(key).toString("hex")] : [];
  return [key, ...bytes, ...HASHES.map((name) => hash(name, key, "hex"))];
}

/** The result of `formsOfKey` in lower case, for searches that ignore case. */
export function namesOfKey(key: string): readonly string[] {
  return formsOfKey(key).map((form) => form.toLowerCase());
}
