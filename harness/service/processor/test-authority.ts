/** A certificate authority for one run, and its certificate for this machine. The authority's key is never stored. */
// The certificate library needs this import to be loaded first.
import { DAY_MS } from "../../core/duration.ts";
import "reflect-metadata";
import { KeyObject, webcrypto } from "node:crypto";
import * as x509 from "@peculiar/x509";

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const VALID_DAYS = 30;

/** Returns all three in PEM format. The certificate is valid for localhost and `hosts`. */
export async function testCertificates(
  hosts: readonly string[] = [],
  validDays = VALID_DAYS,
): Promise<{ authority: string; cert: string; key: string }> {
  const newKeys = () => webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const [authorityKeys, serverKeys] = await Promise.all([newKeys(), newKeys()]);
  const issuer = "CN=Idemproof test authority";
  const signed = async (subject: string, publicKey: webcrypto.CryptoKey, extensions: x509.Extension[]) => {
    const certificate = await x509.X509CertificateGenerator.create({
      subject,
      issuer,
      publicKey,
      signingKey: authorityKeys.privateKey,
      signingAlgorithm: ALGORITHM,
      notBefore: new Date(Date.now() - DAY_MS),
      notAfter: new Date(Date.now() + validDays * DAY_MS),
      // Add the subject and authority key identifiers, because Python 3.13 rejects certificates without them.
      extensions: [
        await x509.SubjectKeyIdentifierExtension.create(publicKey),
        await x509.AuthorityKeyIdentifierExtension.create(authorityKeys.publicKey),
        ...extensions,
      ],
    });
    return `${certificate.toString("pem")}\n`;
  };
  return {
    authority: await signed(issuer, authorityKeys.publicKey, [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
    ]),
    cert: await signed("CN=localhost", serverKeys.publicKey, [
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension([
        { type: "dns", value: "localhost" },
        { type: "ip", value: "127.0.0.1" },
        ...hosts.map((value) => ({ type: "dns" as const, value })),
      ]),
    ]),
    key: KeyObject.from(serverKeys.privateKey).export({ type: "pkcs8", format: "pem" }).toString(),
  };
}
