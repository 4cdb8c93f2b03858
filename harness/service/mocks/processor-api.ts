/**
 * `${processor}` is a mock with the preset `processor`. Each charge contains its operation's marker. `GET /lab/account`
 * lists the calls for the ground truth, so that a load can read them from another thread.
 */
import type { Call, CallResult, Charge } from "../../model/run/account.ts";
import { CALL_RESULTS } from "../../model/run/outbound.ts";
import { type Api, jsonReply, type Reaction } from "../processor/processor-server.ts";
import type { CallFaults } from "./call-faults.ts";
import { CallLog } from "./call-log.ts";
import { CallTap } from "./call-tap.ts";
import { Mock } from "./mock.ts";
import { processorPreset } from "./presets/processor.ts";
import type { SeenCall } from "./seen-call.ts";

export function processorMock(honoursKeys: boolean, faults: CallFaults): Mock {
  const preset = { ...processorPreset({ needsMarker: true }), ignoresKeys: !honoursKeys, reactions: REACTIONS };
  const log = new CallLog(false, () => false);
  return new Mock("processor", { safe: [], atMostOnce: false }, log, faults, preset);
}

export function processorApi(mock: Mock, tap = new CallTap()): Api {
  const account = new AccountBook();
  return async (request) => {
    const route = `${request.method} ${request.path}`;
    if (route === "GET /lab/account") return jsonReply(200, { calls: account.calls, charges: account.charges });
    if (route === "GET /health") return jsonReply(200, { ok: true });
    const { call, reaction } = await tap.pass(request, mock.serve(request, null));
    if (route === "POST /charges") account.addCharge(call);
    if (route === "GET /charges") account.addQuery(new URLSearchParams(request.query).get("key") ?? "", reaction);
    return reaction;
  };
}

/**
 * How the processor mock responds to faults. A stalled call never gets a response, so the service needs its own
 * timeout.
 */
const REACTIONS = {
  "fail-before": jsonReply(503, { error: "unavailable" }),
  "stall-before": "none",
  "stall-after": "none",
} as const;

const QUERY_RESULTS: Readonly<Record<number, CallResult>> = { 200: "found", 409: "in-flight" };

/** Records the calls and charges, in the order in which their results were decided. */
class AccountBook {
  readonly calls: Call[] = [];
  readonly charges: Charge[] = [];
  readonly #byKey = new Map<string | null, Charge>();

  addCharge({ key, marker: reference = "", result, made: { id, amount: money = "" } }: SeenCall): void {
    const charge = result === "mismatch" ? null : (id ?? null);
    this.calls.push({ kind: "charge", key, reference, result: CALL_RESULTS[result], charge });
    if (id === undefined || (result !== "executed" && result !== "declined")) return;
    const [amount = "", currency = ""] = money.split(" ");
    const made: Charge = { id, key, reference, amount, currency, status: result === "executed" ? "succeeded" : result };
    this.charges.push(made);
    this.#byKey.set(key, made);
  }

  addQuery(key: string, reaction: Reaction): void {
    const result = (typeof reaction === "object" && QUERY_RESULTS[reaction.status]) || "unknown";
    const found = result === "found" ? this.#byKey.get(key) : undefined;
    this.calls.push({ kind: "query", key, reference: found?.reference ?? null, result, charge: found?.id ?? null });
  }
}
