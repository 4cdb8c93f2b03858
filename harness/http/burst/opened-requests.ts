/** Lets a command count the HTTP/1.1 requests of this process, whichever part of a run sends them. */
import { channel } from "node:diagnostics_channel";
import type { HttpRequest } from "../../model/target/operation.ts";

export const openedRequests = channel("idemproof:request");

/** `listener` is called before the request is sent. */
export function onRequest(listener: (request: HttpRequest) => void): Disposable {
  const subscriber = (message: unknown): void => listener(message as HttpRequest);
  openedRequests.subscribe(subscriber);
  return { [Symbol.dispose]: () => void openedRequests.unsubscribe(subscriber) };
}
