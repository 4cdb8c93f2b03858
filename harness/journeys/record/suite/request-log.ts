/** Keeps the successful requests of a suite with their responses, so that they can be sent again in order. */
import { grouped } from "../../../core/grouped.ts";
import type { LoggedRequest } from "./harvest.ts";

/** When the log has reached one of the first two limits, it takes only the first requests of each further route. */
const LIMITS = { requests: 5_000, bytes: 16 * 2 ** 20, ofLateRoute: 3 };

export class RequestLog {
  readonly #all: { readonly process: string; readonly request: LoggedRequest }[] = [];
  readonly #counts = new Map<string, number>();
  #bytes = 0;

  /** The requests of one process stay together, because parallel processes run different tests. */
  get requests(): readonly LoggedRequest[] {
    return [...grouped(this.#all, ({ process }) => process).values()].flat().map(({ request }) => request);
  }

  add(process: string, request: LoggedRequest): void {
    const count = this.#counts.get(request.route) ?? 0;
    const isFull = this.#all.length >= LIMITS.requests || this.#bytes >= LIMITS.bytes;
    if (isFull && count >= LIMITS.ofLateRoute) return;
    this.#counts.set(request.route, count + 1);
    this.#bytes += request.body.length + request.response.body.length;
    this.#all.push({ process, request });
  }
}
