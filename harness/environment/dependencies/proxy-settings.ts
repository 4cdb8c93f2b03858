/**
 * What makes the target's processes use the proxy and trust its authority. Variables are enough for most clients. Stripe's
 * Node.js SDK ignores `HTTPS_PROXY` and its Python SDK has its own authorities, so both runtimes also load a small file.
 */
import { readFile, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { rootCertificates } from "node:tls";
import type { Variables } from "../../model/run/controls.ts";

const NODE_FILE = "use-proxy.cjs";
const NODE_TEXT = `// Written by Idemproof. Sends HTTPS connections to its proxy, which finds the host in the TLS handshake.
const tls = require("tls");
const connect = tls.connect;
const proxy = new URL(process.env.IDEMPROOF_PROXY);
const direct = (process.env.NO_PROXY || "").split(",").map((one) => one.trim().replace(/^\\*?\\./, ""));
tls.connect = function (options, ...rest) {
  const host = (options && typeof options === "object" && !options.socket && options.host) || "localhost";
  const isDirect = host === "localhost" || direct.some((one) => host === one || host.endsWith("." + one));
  if (isDirect || Number(options.port) !== 443) return connect.call(this, options, ...rest);
  const servername = options.servername || (require("net").isIP(host) ? undefined : host);
  return connect.call(this, { ...options, host: proxy.hostname, port: Number(proxy.port), servername }, ...rest);
};
require("module").syncBuiltinESMExports();
`;

const PYTHON_TEXT = `# Written by Idemproof. Adds its test authority wherever a library loads authorities of its own.
import importlib.machinery, importlib.util, os, ssl, sys

_here = os.path.dirname(os.path.abspath(__file__))
_load = ssl.SSLContext.load_verify_locations


def _load_with_ours(self, *args, **kwargs):
    _load(self, *args, **kwargs)
    _load(self, os.path.join(_here, "authority.pem"))


ssl.SSLContext.load_verify_locations = _load_with_ours

# This file hides any other sitecustomize, so it runs the next one.
_next = importlib.machinery.PathFinder.find_spec("sitecustomize", [p for p in sys.path if os.path.abspath(p) != _here])
if _next is not None and _next.loader is not None:
    _next.loader.exec_module(importlib.util.module_from_spec(_next))
`;

/** Resolves to the path of the bundle. It also has the usual authorities, which a database may need. */
export async function writeProxyFiles(directory: string, authority: string): Promise<string> {
  const extra = process.env["NODE_EXTRA_CA_CERTS"];
  // Node.js ignores a missing file too.
  const own = extra === undefined ? "" : await readFile(extra, "utf8").catch(() => "");
  const files = {
    "authority.pem": authority,
    "extra.pem": `${authority}${own}`,
    "bundle.pem": [authority, own, ...rootCertificates].join("\n"),
    "sitecustomize.py": PYTHON_TEXT,
    [NODE_FILE]: NODE_TEXT,
  };
  await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(directory, name), text)));
  return join(directory, "bundle.pem");
}

/** The variables of a process. Those of the target file win, and lists keep their entries. */
export function withProxy(inherited: Variables, own: Variables, names: Variables): Variables {
  const { proxy, "proxy.ca": bundle } = names;
  const all = { ...inherited, ...own };
  if (proxy === undefined || bundle === undefined) return all;
  const directory = join(bundle, "..");
  const direct = ["127.0.0.1,localhost,::1", own["NO_PROXY"], own["no_proxy"]].filter(Boolean).join(",");
  const each = (value: string, ...variables: string[]) => Object.fromEntries(variables.map((name) => [name, value]));
  return {
    ...inherited,
    ...each(proxy, "HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "IDEMPROOF_PROXY"),
    ...each(bundle, "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"),
    NODE_EXTRA_CA_CERTS: join(directory, "extra.pem"),
    ...own,
    ...each(direct, "NO_PROXY", "no_proxy"),
    NODE_OPTIONS: `--require ${JSON.stringify(join(directory, NODE_FILE))} ${all["NODE_OPTIONS"] ?? ""}`.trim(),
    PYTHONPATH: [directory, all["PYTHONPATH"]].filter(Boolean).join(delimiter),
  };
}
