/** Decides whether equal bodies prove a replay, or whether this target always sends the same body. */
import type { History } from "../../../../model/run/history.ts";
import { plainText } from "../../../../model/run/response-values.ts";
import { isSuccess, type RecordedResponse } from "../../../../model/run/responses.ts";
import { hasSharedText } from "../../../../model/target/operation.ts";
import { hasOrdinaryKey, ownerOf } from "../keys/key-group.ts";

/**
 * Tests whether each execution gets a unique response body. That is so if requests that differed only in key and marker
 * all got different bodies. The comparison ignores the key and the marker, because a body may echo them.
 */
export class DistinguishableBodies {
  readonly #history: History;
  #byRequest: ReadonlyMap<string, Executions> | null = null;

  constructor(history: History) {
    this.#history = history;
  }

  tellsExecutionsApart(owner: RecordedResponse): boolean {
    this.#byRequest ??= executionsByRequest(this.#history);
    const known = this.#byRequest.get(requestOf(owner));
    if (known === undefined || known.owners < 2 || known.bodies.size < known.owners) return false;
    // Also requires that no other key got this body. The first success may be a duplicate's, and all duplicates may get
    // the same constant body.
    return known.keysByBody.get(withoutEcho(owner)) === 1;
  }
}

interface Executions {
  owners: number;
  readonly bodies: Set<string>;
  /** How many keys got this body in any success. */
  readonly keysByBody: Map<string, number>;
}

function executionsByRequest(history: History): ReadonlyMap<string, Executions> {
  const byRequest = new Map<string, Executions>();
  for (const group of history.groups) {
    const owner = hasOrdinaryKey(group) ? ownerOf(history, group) : null;
    if (owner === null) continue;
    const id = requestOf(owner);
    const known = byRequest.get(id) ?? { owners: 0, bodies: new Set(), keysByBody: new Map() };
    byRequest.set(id, known);
    known.owners += 1;
    known.bodies.add(withoutEcho(owner));
    const successes = group.attempts.filter((one) => isSuccess(history, one));
    for (const body of new Set(successes.map(withoutEcho))) {
      known.keysByBody.set(body, (known.keysByBody.get(body) ?? 0) + 1);
    }
  }
  return byRequest;
}

/** An id that is equal for requests that differ only in their key. */
function requestOf({ attempt: { caller, endpoint, query, payload } }: RecordedResponse): string {
  return JSON.stringify([caller, endpoint, query, hasSharedText(payload) ? { kind: "original" } : payload]);
}

/** Matches the text that two requests share in place of `${operation}`. It has the format of a marker. */
const SHARED_MARKER = /ip[0-9a-f]{8}-[0-9a-f]{16}/;

function withoutEcho({ attempt: { key, reference, payload, request }, outcome: { body } }: RecordedResponse): string {
  const marker = (hasSharedText(payload) && SHARED_MARKER.exec(request.body)?.[0]) || reference;
  return plainText(body.text.replaceAll(marker, "").replaceAll(key ?? "", ""));
}
