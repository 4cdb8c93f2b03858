/** Lists the forms in which a service may store or forward an idempotency key, such as its hashes. */
import { hash } from "node:crypto";
import { isUuid } from "../text/ids.ts";

const HASHES = ["md5", "sha1", "sha256", "sha512"] as const;

/**
 * Returns the key and its hexadecimal hashes. For a UUID, also returns the two hexadecimal forms that a binary column
 * may show: its 16 bytes, and the bytes of its text.
 */
export function formsOfKey(key: string): readonly string[] {
  const bytes = isUuid(key) ? [key.toLowerCase().replaceAll("-", ""), Buffer.from(key).toString("hex")] : [];
  return [key, ...bytes, ...HASHES.map((name) => hash(name, key, "hex"))];
}

/** The result of `formsOfKey` in lower case, for searches that ignore case. */
export function namesOfKey(key: string): readonly string[] {
  return formsOfKey(key).map((form) => form.toLowerCase());
}
