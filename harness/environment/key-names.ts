/** Under which names a key can appear in statements. Some services store only a hash of it. */
import { createHash } from "node:crypto";

const HASHES = ["md5", "sha1", "sha256", "sha512"] as const;

/** The key in lower case, a UUID also without its hyphens, and its hashes in hexadecimal. */
export function namesOfKey(key: string): readonly string[] {
  const plain = key.toLowerCase();
  const compact = /^[0-9a-f]{8}-[0-9a-f-]{27}$/.test(plain) ? [plain.replaceAll("-", "")] : [];
  return [plain, ...compact, ...HASHES.map((hash) => createHash(hash).update(key).digest("hex"))];
}
