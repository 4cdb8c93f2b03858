/**
 * A script that Node.js preloads in the service. It patches `Socket.connect` to send clients that ignore `HTTPS_PROXY`
 * to our proxy. The proxy reads the host from the TLS handshake or the request. `idemproof_proxy/` does the same for
 * Python.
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
