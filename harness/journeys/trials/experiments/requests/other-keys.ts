/** Sends the route's request many times, each with a new idempotency key, as many clients would. */

import { randomBytes } from "node:crypto";
import type { ReadResponse } from "../../../../model/run/route-facts.ts";
import type { Play } from "../../../play/play.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { freshKey, withFreshKey } from "../../keys/key-place.ts";
import { copyOf } from "./variants.ts";

/** The most requests. Only a few go at once, because more could fill the service's pool of connections. */
export const CLIENTS = { quick: 48, whole: 120, atOnce: 6 };

interface Crowd {
  readonly count: number;
  /** How many requests follow those that went together, and got these responses. With 0, no more are sent. */
  next(responses: readonly ReadResponse[]): number | Promise<number>;
}

/** Returns each request that was sent, with its response. */
export async function sendOtherKeys(route: JourneyRoute, play: Play, { count, next }: Crowd) {
  const sent: { readonly request: FixedRequest; readonly response: ReadResponse | undefined }[] = [];
  const clients = Array.from({ length: count }, (_, at) => asClient(route, `(client ${at + 1})`));
  for (const client of clients) route.requests.set(client.name, client);
  try {
    for (let size = CLIENTS.atOnce; size > 0 && sent.length < count && !play.isHanging; ) {
      const some = clients.slice(sent.length, sent.length + size);
      const names = some.map(({ name }) => name);
      const responses = await play.send(names, 0, { isOneReplica: true });
      for (const request of some)
        sent.push({ request, response: responses.find((one) => one.member === request.name) });
      size = await next(responses);
    }
    return sent;
  } finally {
    for (const client of clients) route.requests.delete(client.name);
  }
}

function asClient({ request }: JourneyRoute, words: string): FixedRequest {
  const { key: old = "" } = request;
  const key = freshKey(old, randomBytes(4).toString("hex"));
  return { ...copyOf(request, words, withFreshKey(request.request, old, key)), key };
}
