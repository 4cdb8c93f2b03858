/**
 * Many services send a provider a hash of the user and the client's key, such as sha256("7:" + key). The formula is
 * derived from one call whose operation is known. After that, the hash identifies the operation of every call.
 */
import { hash } from "node:crypto";

export type KeyHash = (key: string) => string;

const BY_LENGTH: Readonly<Record<number, string>> = { 32: "md5", 40: "sha1", 64: "sha256", 128: "sha512" };
const SEPARATORS = [":", "|", "-", "_", "/", ".", " ", "\n", "\0", ""];
/** The user ids to try in a hash formula. A fresh database has only small ids. */
const SMALL_IDS = Array.from({ length: 100 }, (_, id) => String(id));

export function digestsIn(names: readonly string[]): readonly string[] {
  return names.filter((name) => name.length in BY_LENGTH && /^[0-9a-f]+$/.test(name));
}

/**
 * Searches for the formula that gives `digest`. `users` are candidate user ids, in addition to small numbers. `routes`
 * are candidates for an optional operation name.
 */
export function keyHashOf(
  digest: string,
  key: string,
  users: readonly string[],
  routes: readonly string[],
): KeyHash | null {
  const algorithm = BY_LENGTH[digest.length] ?? "sha256";
  for (const user of [...users, ...SMALL_IDS])
    for (const separator of SEPARATORS) {
      const befores = [[user], ...routes.map((route) => [user, route])].map(
        (parts) => parts.join(separator) + separator,
      );
      for (const [before, after] of [...befores.map((one) => [one, ""]), ["", separator + user]]) {
        const made: KeyHash = (text) => hash(algorithm, `${before}${text}${after}`, "hex");
        if (made(key) === digest) return made;
      }
    }
  return null;
}
