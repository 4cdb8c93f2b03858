/**
 * Makes the service use our HTTPS proxy and trust its CA. Environment variables are enough for most clients. Stripe's
 * Node.js SDK ignores `HTTPS_PROXY` and its Python SDK has its own CA list, so both runtimes also preload a script.
 */
import { readFile, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { rootCertificates } from "node:tls";
import type { Variables } from "../../model/run/controls.ts";
import { copyPythonHook } from "../python/python-hook.ts";
import { NODE_TEXT } from "./proxy-hooks.ts";

const NODE_FILE = "use-proxy.cjs";

/**
 * Writes the certificates and preload scripts, and returns the CA bundle's path. The bundle includes the standard CAs,
 * which a database client may need.
 */
export async function writeProxyFiles(directory: string, authority: string, hosts: readonly string[]): Promise<string> {
  const extra = process.env["NODE_EXTRA_CA_CERTS"];
  // Ignore a missing file, as Node.js does.
  const own = extra === undefined ? "" : await readFile(extra, "utf8").catch(() => "");
  const files = {
    "authority.pem": authority,
    "extra.pem": `${authority}${own}`,
    "bundle.pem": [authority, own, ...rootCertificates].join("\n"),
    "hosts.json": JSON.stringify(hosts),
    [NODE_FILE]: NODE_TEXT,
  };
  await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(directory, name), text)));
  await copyPythonHook(join(import.meta.dirname, "idemproof_proxy"), directory);
  return join(directory, "bundle.pem");
}

/**
 * Adds the proxy settings to a process's variables. The target file's values win, and lists keep their entries.
 * STARTTLS alone needs only the certificates.
 */
export function withProxy(inherited: Variables, own: Variables, names: Variables): Variables {
  const { proxy, "proxy.ca": bundle } = names;
  const all = { ...inherited, ...own };
  if (bundle === undefined) return all;
  const directory = join(bundle, "..");
  const direct = ["127.0.0.1,localhost,::1", own["NO_PROXY"], own["no_proxy"]].filter(Boolean).join(",");
  const each = (value: string, ...variables: string[]) => Object.fromEntries(variables.map((name) => [name, value]));
  const trusting = {
    ...inherited,
    ...(proxy && each(proxy, "HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "IDEMPROOF_PROXY")),
    ...each(bundle, "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"),
    NODE_EXTRA_CA_CERTS: join(directory, "extra.pem"),
    ...own,
    PYTHONPATH: [directory, all["PYTHONPATH"]].filter(Boolean).join(delimiter),
  };
  if (proxy === undefined) return trusting;
  return {
    ...trusting,
    ...each(direct, "NO_PROXY", "no_proxy"),
    NODE_OPTIONS: `--require ${JSON.stringify(join(directory, NODE_FILE))} ${all["NODE_OPTIONS"] ?? ""}`.trim(),
  };
}
