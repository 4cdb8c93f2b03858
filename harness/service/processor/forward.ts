/** Passes a request on to another server, byte for byte, and reads the whole response. It follows no redirect. */
import { once } from "node:events";
import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { BODY_BYTES_MAX, type Incoming, jsonReply, type Reply, wholeBody } from "./processor-server.ts";

/** Headers that are not forwarded: hop-by-hop headers (RFC 9110 section 7.6.1), and `host`, which names the proxy. */
const NOT_PASSED_ON = /^(host|connection|keep-alive|proxy-.*|te|trailer|transfer-encoding|upgrade|expect)$/;

/** Forwards the request to `to`, ignoring the request's own host. Throws if no complete response arrives. */
export async function forwarded(to: URL, incoming: Incoming, signal: AbortSignal): Promise<Reply> {
  const { method, path, query, headers, body } = incoming;
  const request = (to.protocol === "https:" ? httpsRequest : httpRequest)(to, {
    method,
    path: `${to.pathname.replace(/\/$/, "")}${path}${query}`,
    headers: { ...endToEnd(headers), ...(body.length > 0 && { "content-length": body.length }) },
    // Use a new connection each time. An idle one that the server closes would look like a lost response.
    agent: false,
    signal,
  });
  // Ignore errors after the headers here, because reading the body reports them.
  request.on("error", () => undefined);
  const [response] = (await once(request.end(body), "response")) as [IncomingMessage];
  const whole = await wholeBody(response);
  if (whole === null) return jsonReply(502, { error: `idemproof: the response has more than ${BODY_BYTES_MAX} bytes` });
  return { status: response.statusCode ?? 502, headers: endToEnd(response.headers), body: whole };
}

function endToEnd(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !NOT_PASSED_ON.test(name)));
}
