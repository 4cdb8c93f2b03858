/** Sends a request on to the API behind the proxy, byte for byte, and reads the whole response. */
import { once } from "node:events";
import { request as http, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { request as https } from "node:https";
import {
  BODY_BYTES_MAX,
  type Incoming,
  jsonReply,
  type Reply,
  wholeBody,
} from "../../environment/processor/processor-server.ts";

/** These belong to one connection (RFC 9110 section 7.6.1), or to the address of the proxy. */
const NOT_PASSED = ["connection", "keep-alive", "transfer-encoding", "upgrade", "te", "trailer", "expect", "host"];

/** Null: there was no whole response. The host is always that of `api`, whatever the request names. */
export async function forwarded(
  api: URL,
  { method, path, query, headers, body, left }: Incoming,
): Promise<Reply | null> {
  const request = (api.protocol === "https:" ? https : http)(api, {
    method,
    path: `${api.pathname.replace(/\/$/, "")}${path}${query}`,
    headers: { ...passed(headers), ...(body.length > 0 && { "content-length": body.length }) },
    // A connection that the API closes while it is idle would look like a lost response.
    agent: false,
    signal: left,
  });
  // An error also ends the waiting or the reading below.
  request.on("error", () => undefined);
  try {
    const [response] = (await once(request.end(body), "response")) as [IncomingMessage];
    const bytes = await wholeBody(response);
    if (bytes === null)
      return jsonReply(502, { error: `idemproof: the response has more than ${BODY_BYTES_MAX} bytes` });
    return { status: response.statusCode ?? 502, headers: passed(response.headers), body: bytes };
  } catch {
    // The caller records the missing response, and the tests see a closed connection as they would without the proxy.
    return null;
  }
}

function passed(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !NOT_PASSED.includes(name)));
}
