/** Connects to a user-provided PostgreSQL server, and gives advice on connection errors. */
import { messageOf } from "../../../core/fail.ts";
import { PostgresSession, type SessionOptions } from "./session.ts";
import { sqlStateOf } from "./user-tables.ts";

const NO_SUCH_DATABASE = "3D000";

/**
 * Opens a session outside the run's database. If the URL names no database, it tries `postgres`, the user's name, and
 * `template1`, because some managed services lack `postgres`.
 */
export async function openServerSession(url: string, options: SessionOptions): Promise<PostgresSession> {
  const given = new URL(url);
  if (given.pathname.length > 1) return PostgresSession.open(url, options);
  const names = ["postgres", decodeURIComponent(given.username), "template1"].filter((name) => name !== "");
  let missing: unknown;
  for (const name of names) {
    try {
      return await PostgresSession.open(withDatabase(url, name), options);
    } catch (error) {
      if (codeOf(error) !== NO_SUCH_DATABASE) throw error;
      missing ??= error;
    }
  }
  throw missing;
}

export function withDatabase(url: string, name: string): string {
  const own = new URL(url);
  own.pathname = `/${encodeURIComponent(name)}`;
  return own.href;
}

/** The name of the temporary role under which a suite uses this database. */
export function suiteRoleOf(database: string): string {
  return `${database}_suite`;
}

const CERTIFICATE_CODES = [
  "DEPTH_ZERO_SELF_SIGNED_CERT",
  "SELF_SIGNED_CERT_IN_CHAIN",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
  "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
];

export class OldServer extends Error {}

/** Returns advice on fixing the error, for the end of an error message. */
export function adviceOn(error: unknown): string {
  const message = messageOf(error);
  if (CERTIFICATE_CODES.includes(codeOf(error))) {
    return "add sslrootcert=<file> to the URL, with the certificate of the authority that signed the server's";
  }
  if (codeOf(error) === "ERR_TLS_CERT_ALTNAME_INVALID") return "use a host name that is in the server's certificate";
  if (/no encryption|SSL off|SSL required/i.test(message))
    return "add sslmode=verify-full to the URL: the server asks for TLS";
  if (error instanceof OldServer)
    return "give another server, or leave --database out so that Idemproof starts its own";
  return "expected a server on which this user may create a database: correct the URL, or leave --database out so that Idemproof starts its own server";
}

function codeOf(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  return sqlStateOf(cause ?? error);
}
