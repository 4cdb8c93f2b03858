/** A server that already runs: its URL is in an environment variable. */
import { Failure } from "../../core/fail.ts";
import { hostOf } from "../../core/host.ts";
import { accepts } from "../network/port.ts";

export interface GivenServer {
  /** The environment variable. */
  readonly variable: string;
  /** The server's name in messages, such as "Redis". */
  readonly title: string;
  readonly protocols: readonly string[];
  readonly port: number;
}

/** The URL, or null if there is none. It may hold a password, so messages have only its host and port. */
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
