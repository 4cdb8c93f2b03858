/**
 * The API of the processor for targets. It keeps its own ledger, honours idempotency keys unless it is started without
 * them, and responds to a status query by the caller's key. It misbehaves for single markers when the environment tells
 * it to.
 *
 *   POST /charges               { amount, currency, reference }, header idempotency-key
 *   GET  /charges?key=…         the status query: 200 with the charge, 404, or 409 while a call is in flight
 *   POST /lab/instructions      { reference, behaviours }
 *   GET  /lab/account           { calls, charges }
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Account, Call, CallResult, Charge } from "../../model/run/account.ts";
import type { ProcessorBehaviour } from "../../model/run/fault.ts";
import type { CarriedOut } from "./instruction.ts";
import { KeyStore, type KeyUse } from "./key-store.ts";
import { type Api, type Incoming, jsonReply } from "./processor-server.ts";

export interface ProcessorOptions {
  readonly honoursKeys: boolean;
}

interface Instructed {
  readonly left: ProcessorBehaviour[];
  carriedOut: number;
}

type Response = readonly [status: number, body: object];

/** A stalled call gets no response. */
type Reaction = Response | "none";

export function chargesApi({ honoursKeys }: ProcessorOptions): Api {
  const calls: Call[] = [];
  const charges: Charge[] = [];
  const keys = new KeyStore<Charge>();
  const instructions = new Map<string, Instructed>();

  return async (request) => {
    const reaction = await react(request);
    return reaction === "none" ? reaction : jsonReply(...reaction);
  };

  async function react(request: Incoming): Promise<Reaction> {
    switch (`${request.method} ${request.path}`) {
      case "POST /charges":
        return charge(keyOf(request), request.body.toString());
      case "GET /charges":
        return query(new URLSearchParams(request.query).get("key") ?? "");
      case "POST /lab/instructions":
        return [200, await instruct(request.body.toString())];
      case "GET /lab/account":
        return [200, { calls, charges } satisfies Account];
      case "GET /health":
        return [200, { ok: true }];
      default:
        return [404, { error: "not found" }];
    }
  }

  async function charge(key: string | null, text: string): Promise<Reaction> {
    const asked = chargeAsked(text);
    const { reference } = asked;
    const note = (result: CallResult, id: string | null): void => {
      calls.push({ kind: "charge", key, reference, result, charge: id });
    };
    const known = key === null || !honoursKeys ? undefined : keys.get(key);
    if (known !== undefined) return again(known, text, note);
    const claim = key === null ? null : keys.claim(key, text);
    const behaviour = nextBehaviour(reference);
    if (behaviour?.do === "fail-before" || behaviour?.do === "stall-before") {
      // Nothing was charged, so the key may be used again.
      claim?.release();
      note("failed", null);
      return behaviour.do === "stall-before" ? "none" : [503, { error: "unavailable" }];
    }
    if (behaviour?.do === "late") await sleep(behaviour.ms);
    const made: Charge = {
      ...asked,
      id: `ch_${randomUUID()}`,
      key,
      status: behaviour?.do === "decline" ? "declined" : "succeeded",
    };
    charges.push(made);
    claim?.complete(made);
    note(made.status === "declined" ? "declined" : "charged", made.id);
    switch (behaviour?.do) {
      case "stall-after":
        return "none";
      case "fail-after":
        return [500, { error: "internal error" }];
      default:
        return decided(made);
    }
  }

  function again(
    { request, result: charge }: KeyUse<Charge>,
    text: string,
    note: (result: CallResult, id: string | null) => void,
  ): Response {
    if (request !== text) {
      note("mismatch", null);
      return [422, { error: "the key was used for another charge" }];
    }
    if (charge === null) {
      note("in-flight", null);
      return [409, { error: "a call with this key is in flight" }];
    }
    note("replayed", charge.id);
    return decided(charge);
  }

  function query(key: string): Response {
    const known = keys.get(key);
    const charge = known?.result ?? null;
    const reference = charge?.reference ?? (known === undefined ? null : chargeAsked(known.request).reference);
    const result: CallResult = charge !== null ? "found" : known === undefined ? "unknown" : "in-flight";
    calls.push({ kind: "query", key, reference, result, charge: charge?.id ?? null });
    if (charge !== null) return [200, charge];
    return known === undefined ? [404, { error: "no charge of this key" }] : [409, { error: "a call is in flight" }];
  }

  async function instruct(text: string): Promise<CarriedOut> {
    // Loading the schemas would take half of the start, and most processors get no instruction.
    const { instructionSchema } = await import("./instruction.ts");
    const { reference, behaviours } = instructionSchema.parse(JSON.parse(text));
    const carriedOut = instructions.get(reference)?.carriedOut ?? 0;
    if (behaviours.length === 0) instructions.delete(reference);
    else instructions.set(reference, { left: [...behaviours], carriedOut: 0 });
    return { carriedOut };
  }

  function nextBehaviour(reference: string): ProcessorBehaviour | undefined {
    const instructed = instructions.get(reference);
    const next = instructed?.left.shift();
    if (instructed !== undefined && next !== undefined) instructed.carriedOut += 1;
    return next;
  }
}

function decided(charge: Charge): Response {
  return [charge.status === "declined" ? 402 : 201, charge];
}

function keyOf({ headers }: Incoming): string | null {
  const key = headers["idempotency-key"];
  return typeof key === "string" ? key : null;
}

/** Amounts stay text. A processor that rounds would hide the rounding of a target. */
function chargeAsked(text: string): Pick<Charge, "reference" | "amount" | "currency"> {
  const { reference, amount, currency } = JSON.parse(text) as Record<string, unknown>;
  if (typeof reference !== "string" || reference === "") throw new Error("a charge has a reference");
  return { reference, amount: String(amount), currency: String(currency) };
}
