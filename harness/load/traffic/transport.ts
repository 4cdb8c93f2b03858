/** How the requests of a load reach the replicas. */

import type { Outcome } from "../../model/target/operation.ts";
import type { LoadRequest } from "../sender/load-request.ts";
import type { Sender } from "../sender/sender.ts";

/**
 * Sends one request. It calls `write` at the moment of sending, to build the request for the chosen replica. `turn` is
 * the client's round-robin position. Rejects only if `write` throws.
 */
export type Transport = (turn: number, write: (replica: number) => LoadRequest) => Promise<Outcome>;

/** Replicas, each with its number in the history. */
export type Replicas = readonly { readonly number: number; readonly url: URL }[];

/** Sends each request at once, over a new connection if none is free. */
export function directTransport(sender: Sender, replicas: Replicas): Transport {
  return (turn, write) => {
    const replica = replicas[turn % replicas.length];
    if (replica === undefined) throw new Error("a target has at least one replica");
    return sender.send(replica.url, write(replica.number));
  };
}

export function numbered(urls: readonly URL[]): Replicas {
  return urls.map((url, number) => ({ number, url }));
}
