/** A self-signed certificate for loopback. A process trusts it only through NODE_EXTRA_CA_CERTS. */
// The certificate library needs this import before it loads.
import "reflect-metadata";
import { KeyObject, webcrypto } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as x509 from "@peculiar/x509";

export interface Certificate extends Disposable {
  readonly key: string;
  readonly cert: string;
  /** The value for NODE_EXTRA_CA_CERTS. */
  readonly certPath: string;
}

const signingAlgorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const keys = await webcrypto.subtle.generateKey(signingAlgorithm, true, ["sign", "verify"]);
const names = new x509.SubjectAlternativeNameExtension([
  { type: "dns", value: "localhost" },
  { type: "ip", value: "127.0.0.1" },
]);
const signed = await x509.X509CertificateGenerator.createSelfSigned({
  name: "CN=localhost",
  keys,
  signingAlgorithm,
  extensions: [names],
});

export function selfSigned(): Certificate {
  const directory = mkdtempSync(join(tmpdir(), "idemproof-certificate-"));
  const certPath = join(directory, "cert.pem");
  const cert = signed.toString("pem");
  writeFileSync(certPath, cert);
  const key = KeyObject.from(keys.privateKey).export({ type: "pkcs8", format: "pem" }).toString();
  return { key, cert, certPath, [Symbol.dispose]: () => rmSync(directory, { recursive: true, force: true }) };
}
