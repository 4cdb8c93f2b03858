/** A running Toxiproxy server, wherever it comes from. */
import { placeInCache } from "../machine/cache.ts";

export interface ToxiproxyServer {
  /** The URL of its API, without a slash at the end. */
  readonly url: string;
  /** The address at which the server listens for connections to its links. */
  readonly listenHost: string;
  /** The address at which this machine reaches the links. */
  readonly host: string;
  /** Where the server comes from, in words. */
  readonly origin: string;
  /** Says how the server ended, or null while it runs. Always null for a server that Idemproof did not start. */
  readonly ended: () => string | null;
}

/** The pinned version that Idemproof downloads or builds, and is tested with. */
export const TOXIPROXY_VERSION = "2.12.0";

/** The path at which later runs find a server that was built or downloaded. */
export function cachedServer(env: Readonly<Record<string, string>>): string {
  return placeInCache(env, `toxiproxy-${TOXIPROXY_VERSION}`, "toxiproxy-server");
}
