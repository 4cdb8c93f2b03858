/** A server that already runs: its URL is in an environment variable. */
import { Failure } from "../../core/fail.ts";
import { hostOf } from "../../core/host.ts";
import { accepts } from "../network/port.ts";

export interface GivenServer {
  /** The name of the environment variable that holds the server's URL. */
  readonly variable: string;
  /** The server's name in messages, such as "Redis". */
  readonly title: string;
  readonly protocols: readonly string[];
  readonly port: number;
}

/**
 * Reads and checks the server's URL, or returns null if the variable is not set. Errors show only the host and port,
 * because the URL may hold a password.
 */
export async function givenUrl({ variable, title, protocols, port }: GivenServer): Promise<string | null> {
  const url = process.env[variable];
  if (!url) return null;
  if (!protocols.some((protocol) => url.startsWith(`${protocol}://`)) || !URL.canParse(url)) {
    const example = `${protocols[0]}://127.0.0.1:${port}`;
    throw new Failure("usage", `${variable}: found no ${title} URL, expected one such as ${example}`);
  }
  const place = new URL(url);
  if (await accepts(Number(place.port || port), hostOf(place))) return url;
  throw new Failure("not-ready", `${variable}: nothing accepts connections at ${place.hostname}:${place.port || port}`);
}
