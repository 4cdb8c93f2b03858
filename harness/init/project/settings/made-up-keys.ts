/** Replaces a PEM key by a new one of the same type and encoding. */
import { createPublicKey, generateKeyPairSync, type KeyPairKeyObjectResult } from "node:crypto";
import { orElse } from "../../../core/or-else.ts";
import { remembered } from "../../../core/remembered.ts";

const HEAD = /-----BEGIN (?:(RSA|EC) )?(PRIVATE|PUBLIC) KEY-----/;
/** Caches one key pair per type, so that a public key in one variable matches the private key in another. */
const pairs = new Map<string, KeyPairKeyObjectResult>();

/**
 * Returns undefined unless `value` is a PEM key, plain or Base64-encoded. The BEGIN line is enough, because a sample
 * file may have nothing more.
 */
export function madeUpKey(value: string): string | undefined {
  const isEncoded = !HEAD.test(value);
  const pem = (isEncoded ? Buffer.from(value, "base64").toString() : value).replaceAll("\\n", "\n");
  const [, family, side] = HEAD.exec(pem) ?? [];
  if (side === undefined) return undefined;
  const given = orElse(() => createPublicKey(pem), undefined);
  const pair = pairOf(
    given?.asymmetricKeyType ?? family?.toLowerCase() ?? "rsa",
    given?.asymmetricKeyDetails?.namedCurve,
  );
  const key =
    side === "PUBLIC"
      ? pair.publicKey.export({ format: "pem", type: family === "RSA" ? "pkcs1" : "spki" })
      : pair.privateKey.export({
          format: "pem",
          type: family === "RSA" ? "pkcs1" : family === "EC" ? "sec1" : "pkcs8",
        });
  return Buffer.from(String(key)).toString(isEncoded ? "base64" : "utf8");
}

function pairOf(type: string, namedCurve = "prime256v1"): KeyPairKeyObjectResult {
  const generate = () => {
    if (type === "ec") return generateKeyPairSync("ec", { namedCurve });
    return type === "ed25519" ? generateKeyPairSync("ed25519") : generateKeyPairSync("rsa", { modulusLength: 2048 });
  };
  return remembered(pairs, type + namedCurve, generate);
}
