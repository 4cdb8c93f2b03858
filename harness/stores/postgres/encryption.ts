/**
 * Before its login, a client may ask for TLS or for GSSAPI encryption. A proxy answers that itself, and its connection
 * to the server stays plain. So the server offers no SCRAM channel binding, which could not hold across a proxy.
 */
import type { Wire } from "../../store-proxy/wire.ts";

const SSL_REQUEST = 80_877_103;
const GSS_REQUEST = 80_877_104;
const REQUEST_BYTES = 8;

/** False: the bytes are no such request. */
export function answerEncryption(bytes: Buffer, wire: Wire): boolean {
  const code = bytes.length === REQUEST_BYTES ? bytes.readUInt32BE(4) : null;
  if (code !== SSL_REQUEST && code !== GSS_REQUEST) return false;
  const accepts = code === SSL_REQUEST && wire.canBeginTls;
  wire.toClient(Buffer.from(accepts ? "S" : "N"));
  if (accepts) wire.beginTls();
  return true;
}
