/** The variables that fit the clients of a target to the TLS of the included PostgreSQL. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Variables } from "../../model/run/controls.ts";

/** Among the names of an environment: the file of the authority that signed the server's certificate. */
export const DATABASE_AUTHORITY = "database.ca";

/** `env`: all variables of a process. A mode or a root certificate that it has already stays. */
export function withDatabaseTls(env: Variables, command: string, names: Variables): Variables {
  const authority = names[DATABASE_AUTHORITY];
  if (authority === undefined) return env;
  const text = [command, ...Object.entries(env).map((entry) => entry.join("="))].join("\n");
  // Node's `pg` verifies the certificate in all these modes. Node.js starts slower with further authorities.
  const nodeVerifies = /sslmode=(prefer|require|verify)|[?&]ssl=(true|1)/i.test(text);
  return {
    // A server cannot tell a client that prefers TLS from one that demands it. Only the second should pay for it.
    PGSSLMODE: "disable",
    ...(/sslmode=verify/i.test(text) && { PGSSLROOTCERT: authority }),
    ...env,
    ...(nodeVerifies && { NODE_EXTRA_CA_CERTS: joined(authority, env["NODE_EXTRA_CA_CERTS"]) }),
  };
}

/** Node.js reads one file of authorities. The result lies beside the first one, and ends with its server. */
function joined(authority: string, other: string | undefined): string {
  if (other === undefined || !existsSync(other)) return authority;
  const text = `${readFileSync(authority, "utf8")}${readFileSync(other, "utf8")}`;
  const file = `${authority}.${createHash("sha256").update(text).digest("hex").slice(0, 16)}`;
  // Another process may be reading it.
  if (!existsSync(file)) writeFileSync(file, text);
  return file;
}
