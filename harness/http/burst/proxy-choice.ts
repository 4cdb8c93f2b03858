/**
 * Chooses the proxy for a URL from the variables that curl reads.
 *
 * `proxy-from-env` would send requests to a proxy that curl avoids: it ignores a subnet in `NO_PROXY`, and does not
 * apply `shop.test` there to `api.shop.test`.
 */

import { BlockList, isIP } from "node:net";
import { unescape as percentDecoded } from "node:querystring";
import type { ConnectionOptions } from "node:tls";
import { hostOf, isLoopback } from "../../core/host.ts";
import { proxyUrl } from "../../core/proxy-url.ts";
import { warn } from "../../core/warning.ts";
import type { Headers } from "../../model/target/operation.ts";

export interface HttpProxy {
  /** The proxy's URL, including any user name and password. */
  readonly url: URL;
  readonly tls?: ConnectionOptions;
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The proxy variables for each protocol, by priority. As in curl, `HTTP_PROXY` is ignored, because a CGI request can
 * set it.
 */
const VARIABLES: Readonly<Record<string, readonly string[]>> = {
  "https:": ["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"],
  "http:": ["http_proxy", "all_proxy", "ALL_PROXY"],
};

/**
 * Returns the proxy that the environment variables set for a URL. Unlike in curl, a loopback URL uses a proxy only if
 * the URL is HTTPS and the proxy is also local.
 */
export function environmentProxy(base: URL, env: Environment = process.env): HttpProxy | undefined {
  const name = VARIABLES[base.protocol]?.find((one) => env[one]);
  if (name === undefined || isExempt(base, env)) return undefined;
  const url = proxyUrl(env[name] ?? "");
  const isLocalTunnel = base.protocol === "https:" && isLoopback(url?.hostname ?? "");
  if (isLoopback(base.hostname) && !isLocalTunnel) return undefined;
  warn(
    url
      ? `requests go through the proxy in ${name}. To connect directly, add the host to NO_PROXY`
      : `warning: ${name} is ignored, because it names no HTTP proxy, such as http://proxy:3128`,
  );
  return url && { url };
}

/** Whether `NO_PROXY` lists `*`, the host, one of its parent domains, or its subnet. */
export function isExempt(base: URL, env: Environment): boolean {
  const host = hostOf(base);
  const entries = (env["no_proxy"] || env["NO_PROXY"] || "").toLowerCase().match(/[^\s,]+/g) ?? [];
  const covers = (entry: string): boolean =>
    isIP(host) ? isInSubnet(host, entry) : `.${host}`.endsWith(entry.replace(/^\*?\.?/, "."));
  return entries.some((entry) => ["*", host, base.host].includes(entry) || covers(entry));
}

function isInSubnet(address: string, subnet: string): boolean {
  const [, network = "", bits] = /^(.+)\/(\d+)$/.exec(subnet) ?? [];
  const [family, bitsMax] = isIP(address) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  if (isIP(network) !== isIP(address) || Number(bits) > bitsMax) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}

export function proxyHeaders({ url: { username, password } }: HttpProxy): Headers {
  const token = Buffer.from(percentDecoded(`${username}:${password}`)).toString("base64");
  return username === "" ? {} : { "proxy-authorization": `Basic ${token}` };
}
