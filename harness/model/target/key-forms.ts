/** The texts under which a service may store a key, or pass it on. */
import { hash } from "node:crypto";

const HASHES = ["md5", "sha1", "sha256", "sha512"] as const;
const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** The key, a UUID also without its hyphens, and its hashes in hexadecimal. */
export function formsOfKey(key: string): readonly string[] {
  const compact = UUID.test(key) ? [key.toLowerCase().replaceAll("-", "")] : [];
  return [key, ...compact, ...HASHES.map((name) => hash(name, key, "hex"))];
}
