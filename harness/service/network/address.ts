/**
 * Finds the address in a PostgreSQL URL. The query parameters `host` and `port` override the URL's own host and port. A
 * host that begins with a slash is the folder of a Unix socket (PostgreSQL documentation, "Connection URIs").
 */

/** An address in the form that `net.connect` accepts. */
export type Address = { readonly host: string; readonly port: number } | { readonly path: string };

const DEFAULT_PORT = 5432;

export function addressOf(url: string): Address {
  const { hostname, port: ownPort, searchParams } = new URL(url);
  const host = searchParams.get("host") || decodeURIComponent(hostname).replace(/^\[|\]$/g, "") || "localhost";
  const port = Number(searchParams.get("port") || ownPort || DEFAULT_PORT);
  return host.startsWith("/") ? { path: `${host}/.s.PGSQL.${port}` } : { host, port };
}

/** Returns the URL of the same database with another host and port. */
export function atAddress(url: string, host: string, port: number): string {
  const moved = new URL(url);
  // Edit the query as text, because `searchParams` would encode spaces as "+", which libpq does not decode.
  const parameters = moved.search.slice(1).split("&");
  moved.search = parameters.filter((parameter) => !/^(host|hostaddr|port)=/.test(parameter)).join("&");
  moved.hostname = host;
  moved.port = String(port);
  return moved.href;
}

/** Whether the client uses TLS for this URL. The `pg` driver does for `sslmode=prefer` and all stricter modes. */
export function asksForTls(url: string, modeOfEnvironment = process.env["PGSSLMODE"]): boolean {
  const { searchParams } = new URL(url);
  const mode = searchParams.get("sslmode") ?? (searchParams.has("ssl") ? undefined : modeOfEnvironment);
  if (mode !== undefined) return ["prefer", "require", "verify-ca", "verify-full", "no-verify"].includes(mode);
  const isOn = ["true", "1"].includes(searchParams.get("ssl") ?? "");
  return isOn || searchParams.has("sslrootcert") || searchParams.get("sslnegotiation") === "direct";
}

/**
 * Whether the client also checks the name in the server's certificate, so that it refuses the same server at another address.
 */
export function checksCertificate(url: string, modeOfEnvironment = process.env["PGSSLMODE"]): boolean {
  return asksForTls(url, modeOfEnvironment) && new URL(url).searchParams.get("sslmode") !== "no-verify";
}

/** Returns only the host and port, or the socket path, because the rest of the URL may be secret. */
export function placeOf(url: string): string {
  const address = addressOf(url);
  if ("path" in address) return address.path;
  return `${address.host.includes(":") ? `[${address.host}]` : address.host}:${address.port}`;
}
