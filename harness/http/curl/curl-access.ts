/** Turns the options of a curl command for TLS and proxies into the settings of a connection. */

import { type ConnectionOptions, createSecureContext, type SecureContextOptions } from "node:tls";
import { Failure, messageOf } from "../../core/fail.ts";
import { isLoopback } from "../../core/host.ts";
import { proxyUrl } from "../../core/proxy-url.ts";
import { REDACTED } from "../../model/target/secrets.ts";
import { setAccess } from "../burst/access.ts";
import { environmentProxy, type HttpProxy, isExempt } from "../burst/proxy-choice.ts";
import type { CurlOption } from "./options.ts";
import { fileBytes, withVariables } from "./values.ts";

/**
 * Returns the last value of a curl option with its variables expanded, or undefined if the command lacks the option.
 */
type ValueOf = (name: string) => string | undefined;

const HONOURED = /^((proxy-)?(cert|cert-type|key|key-type|pass|cacert|insecure)|proxy|proxy-user|noproxy|location)$/;
/** Splits `path:password` at its colon. Skips the colon in `${env:NAME}` and the one after a Windows drive letter. */
const PASSWORD = /(?<!\$\{env|^[A-Za-z](?=:[\\/])):(.*)/s;

export function isHonoured({ name }: CurlOption): boolean {
  return HONOURED.test(name);
}

/** Applies curl's TLS and proxy options to all later requests to the origin of `base`. */
export function reachLikeCurl(base: URL, options: readonly CurlOption[]): void {
  const given: ValueOf = (name) => {
    const option = options.findLast((one) => one.name === name);
    return option && withVariables(option.value, `--${name}`);
  };
  const { CURL_CA_BUNDLE } = process.env;
  const tls = base.protocol === "https:" ? tlsOf(given, "", CURL_CA_BUNDLE) : {};
  setAccess(base, { tls, proxy: proxyOf(base, given), headers: { accept: "*/*" } });
}

/**
 * Redacts the password in a curl option, for a report. Keeps `${env:NAME}`, so that a replay can read the variable
 * again.
 */
export function withoutPassword({ name, value }: CurlOption): CurlOption {
  const hidden = (secret: string): string => (/(^|:)\$\{env:\w+\}$/.test(secret) ? secret : REDACTED);
  if (/(pass|user)$/.test(name)) return { name, value: hidden(value) };
  if (name === "proxy") return { name, value: value.replace(/(?<=^\w+:\/\/|^(?!\w+:\/\/)).*(?=@)/s, hidden) };
  return { name, value: /(^|-)cert$/.test(name) ? value.replace(PASSWORD, (_, one) => `:${hidden(one)}`) : value };
}

/** `prefix` is `proxy-` to read the TLS options for an HTTPS proxy, and empty to read those for the service. */
function tlsOf(given: ValueOf, prefix: string, usualAuthority?: string): ConnectionOptions {
  const authority = given(`${prefix}cacert`) ?? usualAuthority;
  const ca = authority ? fileBytes(`${prefix}cacert`, authority) : undefined;
  if (ca?.includes("CERTIFICATE-----") === false)
    throw new Failure(
      "usage",
      `--${prefix}cacert of the curl command: found no certificate in ${authority}, expected PEM`,
    );
  const identity = identityOf(given, prefix);
  try {
    return {
      secureContext: createSecureContext({ ...identity, ...(ca && { ca }) }),
      ...(given(`${prefix}insecure`) !== undefined && { rejectUnauthorized: false }),
    };
  } catch (error) {
    throw new Failure(
      "usage",
      `--${prefix}cert of the curl command cannot be used (${messageOf(error)}): give a PEM certificate with its --${prefix}key, or a PKCS#12 file, and any password in --${prefix}pass`,
      { cause: error },
    );
  }
}

function identityOf(given: ValueOf, prefix: string): SecureContextOptions {
  const [path, passphrase = given(`${prefix}pass`) ?? ""] = given(`${prefix}cert`)?.split(PASSWORD) ?? [];
  if (path === undefined) return {};
  const cert = fileBytes(`${prefix}cert`, path);
  if (!cert.includes("-----BEGIN")) return { pfx: cert, passphrase };
  return { cert, key: fileBytes(`${prefix}key`, given(`${prefix}key`) ?? path), passphrase };
}

function proxyOf(base: URL, given: ValueOf): HttpProxy | undefined {
  const [address, exempt, user] = ["proxy", "noproxy", "proxy-user"].map(given);
  const env = { ...process.env, ...(exempt !== undefined && { no_proxy: exempt, NO_PROXY: exempt }) };
  if (address === "" || isExempt(base, env)) return undefined;
  const url = address === undefined ? environmentProxy(base, env)?.url : namedProxy(base, address);
  if (url === undefined) return undefined;
  if (user !== undefined) [url.username = "", url.password = ""] = user.split(/:(.*)/s).map(encodeURIComponent);
  return { url, tls: tlsOf(given, "proxy-") };
}

function namedProxy(base: URL, address: string): URL {
  const url = proxyUrl(address);
  if (url === undefined)
    throw new Failure("usage", "--proxy of the curl command: expected an HTTP proxy, such as http://proxy:3128");
  // Refuse a remote proxy for a loopback URL. The requests would reach the proxy's machine, which `--allow-host` has
  // not allowed.
  if (isLoopback(base.hostname) && !isLoopback(url.hostname))
    throw new Failure(
      "usage",
      `--proxy of the curl command: found a proxy on another machine for ${base.host}: remove it, or write the real host into the URL`,
    );
  return url;
}
