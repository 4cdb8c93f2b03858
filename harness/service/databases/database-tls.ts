/** The environment variables that configure a target's clients for the TLS of the embedded PostgreSQL. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Variables } from "../../model/run/controls.ts";

/** The placeholder name for the file of the authority that signed the server's certificate. */
export const DATABASE_AUTHORITY = "database.ca";

/** `env` holds all variables of a process. An SSL mode or a root certificate that it already sets is kept. */
export function withDatabaseTls(env: Variables, command: string, names: Variables): Variables {
  const authority = names[DATABASE_AUTHORITY];
  if (authority === undefined) return env;
  const text = [command, ...Object.entries(env).map((entry) => entry.join("="))].join("\n");
  // Node's `pg` verifies the certificate in all these modes. Add the authority only then, because it slows the start of
  // Node.js.
  const nodeVerifies = /sslmode=(prefer|require|verify)|[?&]ssl=(true|1)/i.test(text);
  return {
    // Turn TLS off by default, so that only clients that demand it pay its cost. The server cannot distinguish "prefer"
    // from "require".
    PGSSLMODE: "disable",
    ...(/sslmode=verify/i.test(text) && { PGSSLROOTCERT: authority }),
    ...env,
    ...(nodeVerifies && { NODE_EXTRA_CA_CERTS: joined(authority, env["NODE_EXTRA_CA_CERTS"]) }),
  };
}

/**
 * Joins two authority files, because Node.js reads only one. The result is stored next to the first, and is removed
 * with its server.
 */
function joined(authority: string, other: string | undefined): string {
  if (other === undefined || !existsSync(other)) return authority;
  const text = `${readFileSync(authority, "utf8")}${readFileSync(other, "utf8")}`;
  const file = `${authority}.${createHash("sha256").update(text).digest("hex").slice(0, 16)}`;
  // Do not rewrite an existing file, because another process may be reading it.
  if (!existsSync(file)) writeFileSync(file, text);
  return file;
}
