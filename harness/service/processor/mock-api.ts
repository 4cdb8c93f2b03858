/**
 * A mock payment API that users can run in their own tests. It has these control routes:
 *
 *   GET  /lab/account   { calls, charges }
 *   POST /lab/faults    a list of faults for the next operations, such as ["lost", 503]
 *   POST /lab/reset     deletes all keys, charges, and faults
 */

import { parseJson } from "../../core/json.ts";
import type { DescribedClient } from "../../model/client/client.ts";
import { isResponseFault, RESPONSE_FAULTS, type ResponseFault } from "../../model/client/response-fault.ts";
import type { Preset } from "../mocks/preset.ts";
import { ContractApi } from "./contract-api.ts";
import { isOperation, keyedRequest } from "./keyed-request.ts";
import { type Api, jsonReply } from "./processor-server.ts";
import { withResponseFault } from "./response-faults.ts";

/**
 * The mock keeps every call in memory, and fails at this limit. If it dropped a call, it would execute its retry again.
 */
const CALLS_MAX = 500_000;

export interface MockOptions {
  /** The faults for the first requests with each key, in order. */
  readonly mishaps: readonly ResponseFault[];
  /** The simulated processing time of the first request with a key. */
  readonly workMs: number;
  /** Creates a preset, such as Stripe, that supplies the responses for the routes that it knows. */
  readonly preset?: (() => Preset) | undefined;
}

export function mockApi(client: DescribedClient, { mishaps, workMs, preset }: MockOptions): Api {
  const fresh = () => ({
    api: new ContractApi(client, preset?.()),
    next: [] as ResponseFault[],
    uses: new Map<string | null, number>(),
  });
  let state = fresh();
  return async (incoming) => {
    const { api, next, uses } = state;
    switch (`${incoming.method} ${incoming.path}`) {
      case "GET /lab/account":
        return jsonReply(200, api.account);
      case "POST /lab/faults":
        state.next = responseFaultsIn(incoming.body.toString());
        return jsonReply(200, state.next);
      case "POST /lab/reset":
        state = fresh();
        return jsonReply(200, { ok: true });
    }
    if (incoming.path.startsWith("/lab/"))
      return jsonReply(404, { error: "expected GET /lab/account, POST /lab/faults, or POST /lab/reset" });
    const request = keyedRequest(incoming, client);
    if (!isOperation(request)) return (await api.readOfPreset(request)) ?? api.read(request);
    if (api.account.calls.length >= CALLS_MAX) throw new Error(`the mock has ${CALLS_MAX} calls: send POST /lab/reset`);
    const isJson = /^application\/json/.test(incoming.headers["content-type"] ?? "");
    if (isJson && request.text !== "" && parseJson(request.text) === undefined) throw new Error("the body is not JSON");
    const before = uses.get(request.key) ?? 0;
    uses.set(request.key, before + 1);
    const fault = next.shift() ?? mishaps[before];
    return (await (fault === undefined ? api.execute(request, workMs) : withResponseFault(api, request, fault)))
      .reaction;
  };
}

function responseFaultsIn(body: string): ResponseFault[] {
  const given = parseJson(body);
  const names = Array.isArray(given) ? given.map(String) : null;
  if (names?.every(isResponseFault)) return names;
  throw new Error(`expected a JSON list with any of ${Object.keys(RESPONSE_FAULTS).join(", ")}`);
}
