/** The texts under which a service may store a key, or pass it on. */
import { hash } from "node:crypto";

const HASHES = ["md5", "sha1", "sha256", "sha512"] as const;
const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** The key and its hashes in hexadecimal. For a UUID also its 16 bytes and the bytes of its text, as a binary column shows them. */
export function formsOfKey(key: string): readonly string[] {
  const bytes = UUID.test(key) ? [key.toLowerCase().replaceAll("-", ""), Buffer.from(key).toString("hex")] : [];
  return [key, ...bytes, ...HASHES.map((name) => hash(name, key, "hex"))];
}

/** The result of `formsOfKey` in lower case, for searches that ignore case. */
export function namesOfKey(key: string): readonly string[] {
  return formsOfKey(key).map((form) => form.toLowerCase());
}
