/** The mock API for one run of the client program. It decides which requests get the scenario's faults. */

import type { DescribedClient } from "../../model/client/client.ts";
import { type PlacedFault, ROUTES_MAX } from "../../model/client/client-history.ts";
import { isResponseFault } from "../../model/client/response-fault.ts";
import { ContractApi } from "../../service/processor/contract-api.ts";
import { isOperation, type KeyedRequest } from "../../service/processor/keyed-request.ts";
import { withResponseFault } from "../../service/processor/response-faults.ts";
import type { Counterpart } from "./counterpart.ts";
import { fingerprintOf, routeOf } from "./request-record.ts";
import type { Script } from "./scenarios.ts";

interface Chosen {
  readonly first: KeyedRequest;
  readonly steps: PlacedFault[];
  readonly until: number;
}

/**
 * Each round gets a new mock API with its own effects. `usual` is the number of operations that a fault-free start
 * makes on each route.
 */
export function failingApi(client: DescribedClient, script: Script, usual: ReadonlyMap<string, number>): Counterpart {
  const api = new ContractApi(lenient(client));
  const chosen = new Map<string, Chosen>();
  const total = [...usual.values()].reduce((sum, count) => sum + count, 0);
  const place = script.only && { first: 1, middle: Math.ceil(total / 2), last: total }[script.only];
  let arrived = 0;

  function stepFor(request: KeyedRequest): PlacedFault | null {
    const route = routeOf(request);
    arrived += 1;
    if (!chosen.has(route) && (place === undefined ? chosen.size < ROUTES_MAX : arrived === place)) {
      chosen.set(route, {
        first: request,
        steps: [...script.steps],
        until: performance.now() + (script.forMs ?? Infinity),
      });
    }
    const one = chosen.get(route);
    if (one === undefined || performance.now() > one.until) return null;
    return isRetryOf(one.first, request, usual.get(route) === 1) ? (one.steps.shift() ?? null) : null;
  }

  return {
    isJudged: isOperation,
    pass: async (request) => api.read(request),
    async handle(request) {
      const disturbance = stepFor(request);
      if (disturbance === null) return { ...(await api.execute(request)), disturbance };
      if (isResponseFault(disturbance)) return { ...(await withResponseFault(api, request, disturbance)), disturbance };
      const hasEffect = disturbance === "kill-after-effect" && (await api.execute(request)).hasEffect;
      return { reaction: "none", kind: "unanswered", hasEffect, disturbance };
    },
  };
}

function isRetryOf(first: KeyedRequest, request: KeyedRequest, isOnlyOperation: boolean): boolean {
  if (first.reference !== null) return first.reference === request.reference;
  return isOnlyOperation || (first.key === request.key && fingerprintOf(first) === fingerprintOf(request));
}

/**
 * Relaxes the contract for the mock API. It executes requests with a missing or malformed key, so that the other checks
 * can still observe the client. It treats all credentials as one account, because a client may sign each attempt or
 * renew its token.
 */
function lenient(client: DescribedClient): DescribedClient {
  const { contract } = client;
  const key = { ...contract.key, missing: "executes", malformed: "undocumented" } as const;
  return { ...client, contract: { ...contract, key, scope: { ...contract.scope, caller: ["shared"] } } };
}
