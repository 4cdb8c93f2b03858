/**
 * Closes the service without losing responses. Requests in flight finish, and each later HTTP/1.1 response has a header
 * that closes its connection. The server itself closes only the connections that are idle now. Without the header, a
 * connection that becomes idle later would keep the process running until it times out.
 */
import type { FastifyInstance } from "fastify";

export function closeGracefully(app: FastifyInstance): void {
  let isClosing = false;
  app.addHook("preClose", async () => {
    isClosing = true;
  });
  app.addHook("onSend", async (request, reply) => {
    if (isClosing && request.raw.httpVersionMajor === 1) reply.header("connection", "close");
  });
}
