/** How requests reach an origin: its TLS settings and its proxy. Every sender of the process reads them here. */
import type { ConnectionOptions } from "node:tls";
import type { Headers } from "../model/target/operation.ts";
import { environmentProxy, type HttpProxy, proxyHeaders } from "./proxy-choice.ts";

interface Access {
  readonly tls?: ConnectionOptions;
  readonly proxy?: HttpProxy | undefined;
  /** Sent unless the request has a header of the same name. */
  readonly headers?: Headers;
}

/** Firewalls refuse a request without one. */
export const USER_AGENT = { "user-agent": "idemproof" };

const byOrigin = new Map<string, Access>();

export function setAccess({ origin }: URL, access: Access): void {
  byOrigin.set(origin, access);
}

export function accessOf(base: URL): Access {
  const access = byOrigin.get(base.origin) ?? { proxy: environmentProxy(base) };
  byOrigin.set(base.origin, access);
  return access;
}

/**
 * What each HTTP/1.1 request to this URL adds. A proxy forwards plain HTTP itself, so it needs the origin as a `prefix`
 * of the path (RFC 9112, section 3.2.2). HTTPS goes through a tunnel, where the proxy's password must not appear.
 */
export function additionsFor(base: URL): { readonly prefix: string; readonly headers: Headers } {
  const { proxy, headers } = accessOf(base);
  const isForwarded = proxy !== undefined && base.protocol === "http:";
  return {
    prefix: isForwarded ? base.origin : "",
    headers: { ...USER_AGENT, ...headers, ...(isForwarded && proxyHeaders(proxy)) },
  };
}
