/**
 * Lets an autocannon client write requests, but not read the responses. Its own reader turns each packet into text,
 * ignores `Connection: close`, keeps its parser across connections, and has no size limit. autocannon has no option for
 * this, so package.json pins its version. senders.integration.test.ts shows whether another version works.
 */
import { Socket } from "node:net";
import type autocannon from "autocannon";
import { OWN_SOCKETS, type Sockets } from "../sender/sender.ts";

/** The private members of an autocannon client, which its type declarations omit. */
interface Internals {
  conn: Socket;
  readonly pipelinedRequests: { insertRequest(): void };
  readonly requestIterator: { nextRequest(): void };
  readonly timeoutTicker: { reschedule(): void };
  _connect(): void;
  _doRequest(): void;
  getRequestBuffer(): string | Buffer;
}

const skip = (): void => undefined;

/**
 * Call this in `setupClient`. The client has one connection at a time. `onStart` is called when it is ready for its
 * first request.
 */
export function socketsOf(given: autocannon.Client, onStart: () => void): Sockets {
  const client = given as unknown as Internals;
  // A placeholder socket, because autocannon closes `conn` at the end even if it has sent nothing.
  client.conn = new Socket();
  client._connect = () => {
    // Disables these parts of autocannon, because our `Sender` builds, times, and counts the requests.
    client.pipelinedRequests.insertRequest = skip;
    client.requestIterator.nextRequest = skip;
    client.timeoutTicker.reschedule = skip;
    onStart();
  };
  let next: string | Buffer = "";
  client.getRequestBuffer = () => next;
  return {
    open: (base, read) => {
      client.conn = OWN_SOCKETS.open(base, read).setDefaultEncoding("latin1");
      return client.conn;
    },
    write: (_, request) => {
      next = request;
      client._doRequest();
    },
  };
}
