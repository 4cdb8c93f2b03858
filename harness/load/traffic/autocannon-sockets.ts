/**
 * Lets a client of autocannon open connections and write requests, and keeps it from reading the responses. Its own
 * reading turns each packet into text, ignores `Connection: close`, keeps its parser across connections, and has no limit.
 * autocannon has no option for this. So package.json pins its version, and senders.integration.test.ts shows whether
 * another one fits.
 */
import { Socket } from "node:net";
import type autocannon from "autocannon";
import { READ_BYTES, type Sockets } from "../../bench/sender/sender.ts";

/** What autocannon's types leave out. */
interface Internals {
  conn: Socket;
  readonly pipelinedRequests: { clear(): void };
  _connect(): void;
  _doRequest(): void;
  getRequestBuffer(): string | Buffer;
}

/** Call it in `setupClient`. The client has one connection at a time. `onStart`: it is ready for its first request. */
export function socketsOf(given: autocannon.Client, onStart: () => void): Sockets {
  const client = given as unknown as Internals;
  const { _connect: connect, _doRequest: writeRequest } = client;
  // autocannon closes it at the end, also if it has sent nothing.
  client.conn = new Socket();
  client._connect = onStart;
  // It would write before the connection is open. A request that is not written is proved not executed.
  client._doRequest = () => undefined;
  let next: string | Buffer = "";
  client.getRequestBuffer = () => next;
  return {
    open: (_, read) => {
      connect.call(client);
      for (const event of ["data", "end", "error"]) client.conn.removeAllListeners(event);
      return client.conn
        .setNoDelay(true)
        .setDefaultEncoding("latin1")
        .on("data", (chunk: Buffer) => {
          for (let rest = chunk; read(Math.min(rest.length, READ_BYTES), rest) && rest.length > READ_BYTES; )
            rest = rest.subarray(READ_BYTES);
        });
    },
    write: (_, request) => {
      next = request;
      writeRequest.call(client);
      client.pipelinedRequests.clear();
    },
  };
}
