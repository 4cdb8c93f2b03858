/** A low-level test server with HTTP keep-alive. It calls `reply` for each complete request on a connection. */
import { isWhole, type RawConnection, RawServer, until } from "./raw-server.ts";

export function keepAliveServer(reply: (connection: RawConnection) => unknown): Promise<RawServer> {
  const responseBytes = new Map<RawConnection, number>();
  return RawServer.start((connection) => {
    const before = responseBytes.get(connection) ?? 0;
    const request = connection.received().subarray(before);
    if (!isWhole(request)) return;
    responseBytes.set(connection, before + request.length);
    reply(connection);
  });
}

/** How many requests arrived over all connections. */
export function requestsAt(server: RawServer): number {
  return server.connections.reduce((sum, connection) => sum + requestsOn(connection), 0);
}

export function requestsOn({ received }: RawConnection): number {
  return received().toString().split("POST ").length - 1;
}

export async function untilClosed(server: RawServer): Promise<void> {
  await until("all connections are closed", () => server.openConnections === 0);
}
