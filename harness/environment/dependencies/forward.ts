/** Passes a call on to the server that `forward` names. It follows no redirect, so no other host is ever reached. */
import { once } from "node:events";
import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { messageOf } from "../../core/fail.ts";
import { type Incoming, jsonReply, type Reply, wholeBody } from "../processor/processor-server.ts";

/** Longer than the target's own clients wait. */
const RESPONSE_MS = 30_000;
/** These describe one connection (RFC 9110 section 7.6.1), or are set again. */
const NOT_PASSED_ON = /^(host|connection|keep-alive|proxy-.*|te|transfer-encoding|upgrade|expect|content-length)$/;

/** A server that cannot be reached gives a 502. */
export async function forwarded(to: URL, { method, path, query, headers, body }: Incoming): Promise<Reply> {
  try {
    const request = (to.protocol === "https:" ? httpsRequest : httpRequest)(to, {
      method,
      path: `${to.pathname.replace(/\/$/, "")}${path}${query}`,
      headers: { ...endToEnd(headers), ...(body.length > 0 && { "content-length": body.length }) },
      agent: false,
      signal: AbortSignal.timeout(RESPONSE_MS),
    });
    // An error after the headers also ends the body, which reports it.
    request.on("error", () => undefined);
    const [response] = (await once(request.end(body), "response")) as [IncomingMessage];
    const whole = await wholeBody(response);
    if (whole === null) throw new Error("the response is too long");
    return { status: response.statusCode ?? 502, headers: endToEnd(response.headers), body: whole };
  } catch (error) {
    return jsonReply(502, { error: `Idemproof could not forward the call: ${messageOf(error)}` });
  }
}

function endToEnd(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !NOT_PASSED_ON.test(name)));
}
