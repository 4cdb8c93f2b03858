/**
 * The files that Node.js and Python load before the target's code. They catch the clients that ignore `HTTPS_PROXY` where
 * these open a connection. The proxy finds the host in the TLS handshake or in the request.
 */

export const NODE_TEXT = `// Written by Idemproof. Sends connections to a declared host, and all of HTTPS, to its proxy.
const { Socket } = require("net");
const hosts = require("./hosts.json");
const connect = Socket.prototype.connect;
const proxy = new URL(process.env.IDEMPROOF_PROXY);
const direct = (process.env.NO_PROXY || "").split(",").map((one) => one.trim().replace(/^\\*?\\./, ""));
Socket.prototype.connect = function (...given) {
  // net.connect passes its arguments as one array.
  const [first, ...rest] = Array.isArray(given[0]) ? given[0] : given;
  const options = first && typeof first === "object" ? first : { port: first, host: rest[0] };
  const host = typeof options.host === "string" && !options.path ? options.host.toLowerCase().replace(/\\.$/, "") : "localhost";
  const isDirect = host === "localhost" || direct.some((one) => host === one || host.endsWith("." + one));
  const isOurs = hosts.includes(host) || (this.encrypted && Number(options.port) === 443);
  if (isDirect || !isOurs) return connect.apply(this, given);
  const moved = { ...options, host: proxy.hostname, port: Number(proxy.port) };
  return connect.call(this, moved, ...rest.filter((one) => typeof one === "function"));
};
`;

export const PYTHON_TEXT = `# Written by Idemproof. Adds its test authority wherever a library loads authorities of its own, and sends clients
# that ignore HTTPS_PROXY to its proxy.
import importlib.machinery, importlib.util, json, os, socket, ssl, sys

_here = os.path.dirname(os.path.abspath(__file__))
_load = ssl.SSLContext.load_verify_locations
_resolve = socket.getaddrinfo
_proxy = os.environ.get("IDEMPROOF_PROXY", "")
_direct = [one.strip().lstrip("*.") for one in os.environ.get("NO_PROXY", "").split(",")]
with open(os.path.join(_here, "hosts.json")) as _file:
    _hosts = json.load(_file)


def _load_with_ours(self, *args, **kwargs):
    _load(self, *args, **kwargs)
    _load(self, os.path.join(_here, "authority.pem"))


def _is_ours(host, port):
    name = (host.decode() if isinstance(host, bytes) else host or "localhost").lower().rstrip(".")
    return (name in _hosts or str(port) == "443") and not any(name == one or name.endswith("." + one) for one in _direct)


def _resolve_to_proxy(host, port, *args, **kwargs):
    if _is_ours(host, port):
        host, port = _proxy.split("//")[1].split(":")
    return _resolve(host, port, *args, **kwargs)


class _Aiohttp:
    """With uvloop or aiodns, aiohttp does not resolve names through the module socket."""

    def find_spec(self, name, path=None, target=None):
        spec = importlib.machinery.PathFinder.find_spec(name, path) if name == "aiohttp.connector" else None
        if spec is not None:
            execute = spec.loader.exec_module
            spec.loader.exec_module = lambda module: (execute(module), self.redirect(module.TCPConnector))
        return spec

    def redirect(self, connector):
        resolve = connector._resolve_host

        async def _resolve_host(self, host, port, *args, **kwargs):
            if not _is_ours(host, port):
                return await resolve(self, host, port, *args, **kwargs)
            family, _, proto, _, address = _resolve_to_proxy(host, port, type=socket.SOCK_STREAM)[0]
            return [dict(hostname=host, host=address[0], port=address[1], family=family, proto=proto, flags=0)]

        connector._resolve_host = _resolve_host


ssl.SSLContext.load_verify_locations = _load_with_ours
if _proxy:
    socket.getaddrinfo = _resolve_to_proxy
    sys.meta_path.insert(0, _Aiohttp())

# This file hides any other sitecustomize, so it runs the next one.
_next = importlib.machinery.PathFinder.find_spec("sitecustomize", [p for p in sys.path if os.path.abspath(p) != _here])
if _next is not None and _next.loader is not None:
    _next.loader.exec_module(importlib.util.module_from_spec(_next))
`;
