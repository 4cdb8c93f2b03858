/**
 * The TLS certificate of the embedded PostgreSQL. It is stored in the data folder under the default file names, so it
 * is cached with the result of `initdb`.
 */
import { readFileSync } from "node:fs";
import { chown, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createSecureContext, type SecureContext } from "node:tls";
import type { Owner } from "../../process/reaper-messages.ts";
import type { ServerTls } from "../../server.ts";

export const CERTIFICATE_FILES = { authority: "root.crt", cert: "server.crt", key: "server.key" } as const;
/** The certificate is valid for a long time, because its cache never expires. */
const VALID_DAYS = 3650;

export async function writeCertificate(data: string, owner: Owner | undefined): Promise<void> {
  // Import lazily, because the certificate library is slow to load.
  const { testCertificates } = await import("../../processor/test-authority.ts");
  const made = await testCertificates([], VALID_DAYS);
  for (const part of ["authority", "cert", "key"] as const) {
    const file = join(data, CERTIFICATE_FILES[part]);
    await writeFile(file, made[part], { mode: 0o600 });
    if (owner) await chown(file, owner.uid, owner.gid);
  }
}

/** The server's TLS settings. The files are read lazily, because restoring a migration snapshot may replace them. */
export function tlsOf(data: string): ServerTls {
  const read = (part: "cert" | "key"): Buffer => readFileSync(join(data, CERTIFICATE_FILES[part]));
  let context: SecureContext | undefined;
  return {
    authorityFile: join(data, CERTIFICATE_FILES.authority),
    context: () => (context ??= createSecureContext({ cert: read("cert"), key: read("key") })),
  };
}
