/**
 * Before its login, a client may ask for TLS or GSSAPI encryption. The proxy answers this request itself, and its
 * connection to the server stays unencrypted. So the server offers no SCRAM channel binding, which cannot work through
 * a proxy.
 */
import type { Wire } from "../../store-proxy/wire.ts";

const SSL_REQUEST = 80_877_103;
const GSS_REQUEST = 80_877_104;
const REQUEST_BYTES = 8;

/** Answers an encryption request. Returns false if the bytes are not such a request. */
export function answerEncryption(bytes: Buffer, wire: Wire): boolean {
  const code = bytes.length === REQUEST_BYTES ? bytes.readUInt32BE(4) : null;
  if (code !== SSL_REQUEST && code !== GSS_REQUEST) return false;
  const accepts = code === SSL_REQUEST && wire.canBeginTls;
  wire.toClient(Buffer.from(accepts ? "S" : "N"));
  if (accepts) wire.beginTls();
  return true;
}
