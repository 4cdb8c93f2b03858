/** Stores the TLS settings and the proxy for each origin. All code in this process that sends requests uses them. */
import type { ConnectionOptions } from "node:tls";
import { remembered } from "../../core/remembered.ts";
import type { Headers } from "../../model/target/operation.ts";
import { environmentProxy, type HttpProxy, proxyHeaders } from "./proxy-choice.ts";

interface Access {
  readonly tls?: ConnectionOptions;
  readonly proxy?: HttpProxy | undefined;
  /** Default headers. A request's own header of the same name overrides them. */
  readonly headers?: Headers;
}

/** The default `User-Agent`, because firewalls refuse requests without this header. */
export const USER_AGENT = { "user-agent": "idemproof" };

const byOrigin = new Map<string, Access>();

export function setAccess({ origin }: URL, access: Access): void {
  byOrigin.set(origin, access);
}

export function accessOf(base: URL): Access {
  return remembered(byOrigin, base.origin, () => ({ proxy: environmentProxy(base) }));
}

/**
 * Returns the path prefix and extra headers for HTTP/1.1 requests to this URL. Plain HTTP through a proxy needs the
 * origin before the path (RFC 9112, section 3.2.2). HTTPS uses a tunnel, so its requests must not contain the proxy's
 * password.
 */
export function additionsFor(base: URL): { readonly prefix: string; readonly headers: Headers } {
  const { proxy, headers } = accessOf(base);
  const isForwarded = proxy !== undefined && base.protocol === "http:";
  return {
    prefix: isForwarded ? base.origin : "",
    headers: { ...USER_AGENT, ...headers, ...(isForwarded && proxyHeaders(proxy)) },
  };
}
