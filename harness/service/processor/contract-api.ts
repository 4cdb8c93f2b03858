/**
 * The mock API against which clients are tested. It accepts any write on any path, and handles idempotency keys as the
 * chosen contract specifies.
 */

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { parseJson } from "../../core/json.ts";
import type { DescribedClient } from "../../model/client/client.ts";
import { fieldText } from "../../model/client/request-fields.ts";
import type { ResponseKind } from "../../model/client/response-fault.ts";
import type { Account, Call, CallResult, Charge } from "../../model/run/account.ts";
import type { Contract, ResponsePattern } from "../../model/target/contract.ts";
import { isMalformed } from "../../model/target/malformed-key.ts";
import type { Executed, Handler, Preset } from "../mocks/preset.ts";
import { KeyStore } from "./key-store.ts";
import type { KeyedRequest } from "./keyed-request.ts";
import { jsonReply, type Reply } from "./processor-server.ts";
import { type ErrorCode, errorReply, replayOf, successReply, withHeader } from "./replies.ts";

export interface RecordedResponse {
  readonly reaction: Reply;
  readonly kind: ResponseKind;
  readonly hasEffect: boolean;
}

const NAME_CHARACTERS_MIN = 8;
const SCOPES = ["caller", "endpoint", "query"] as const;

export class ContractApi {
  readonly client: DescribedClient;
  readonly #keys: KeyStore<Reply>;
  /** Successful responses, indexed by object id, idempotency key, and operation reference. */
  readonly #made = new Map<string, Reply>();
  readonly #calls: Call[] = [];
  readonly #charges: Charge[] = [];

  readonly #preset: Preset | undefined;

  /**
   * A `preset`, such as Stripe, supplies the responses for its routes. The contract still decides how idempotency keys
   * are handled.
   */
  constructor(client: DescribedClient, preset?: Preset) {
    this.#preset = preset;
    const { retentionMs, afterRetention } = client.contract;
    this.client = client;
    this.#keys = new KeyStore(
      retentionMs !== "undocumented" && afterRetention.includes("new") ? retentionMs : Infinity,
    );
  }

  get account(): Account {
    return { calls: this.#calls, charges: this.#charges };
  }

  /** Handles a write request. `workMs` is the simulated processing time of the first request with a key. */
  async execute(request: KeyedRequest, workMs = 0): Promise<RecordedResponse> {
    const { contract } = this.client;
    const refusal = keyRefusal(contract, request.key);
    if (refusal !== null) return this.refuse(request, "refusal", ...refusal);
    const { name, compared } = scoped(contract, request);
    const used = request.key ? this.#keys.get(name) : undefined;
    if (used === undefined) {
      const claim = request.key ? this.#keys.claim(name, compared) : null;
      if (workMs > 0) await sleep(workMs, undefined, { ref: false });
      const made = await this.#ofPreset(request)?.execute(() => undefined);
      if (made !== undefined && made.result !== "executed") {
        if (made.result === "declined") claim?.complete(made.reply);
        else claim?.release();
        this.#note(request, "declined");
        return { reaction: made.reply, kind: "refusal", hasEffect: false };
      }
      const reaction = this.#charge(request, made);
      claim?.complete(reaction);
      return { reaction, kind: "success", hasEffect: true };
    }
    if (used.request !== compared) {
      const promised = (used.result === null ? firstOf(contract.mismatchInFlight) : null) ?? firstOf(contract.mismatch);
      return this.refuse(request, "refusal", "key_reused", promised ?? { status: 422 });
    }
    if (used.result !== null) return this.#replay(request, used.result);
    if (firstOf(contract.inFlight.answers) === null) return used.settled.then(() => this.execute(request, workMs));
    this.#note(request, "in-flight");
    return { reaction: this.conflictReply(request), kind: "conflict", hasEffect: false };
  }

  /** Returns an error response without executing the request. */
  refuse(request: KeyedRequest, kind: ResponseKind, code: ErrorCode, pattern: ResponsePattern): RecordedResponse {
    this.#note(request, code === "key_reused" ? "mismatch" : kind === "refusal" ? "declined" : "failed");
    return { reaction: errorReply(this.client.file, code, pattern, request.key), kind, hasEffect: false };
  }

  conflictReply({ key }: KeyedRequest): Reply {
    const { answers, retryAfter } = this.client.contract.inFlight;
    const reply = errorReply(this.client.file, "idempotency_key_in_use", firstOf(answers) ?? { status: 409 }, key);
    return retryAfter === "required" ? withHeader(reply, "retry-after", "1") : reply;
  }

  /**
   * Handles a request that is not an operation, such as a GET. It can look up an earlier success by object id,
   * idempotency key, or reference.
   */
  read({ incoming: { method, path, query }, key }: KeyedRequest): Reply {
    const last = new URLSearchParams(`name=${path.split("/").at(-1)}`);
    const names = [...last.values(), ...new URLSearchParams(query).values(), key ?? ""];
    const made = names.map((name) => this.#made.get(name)).find((reply) => reply !== undefined);
    if (made !== undefined) return { ...made, status: 200 };
    if (method !== "GET" || path === "/health") return jsonReply(200, { ok: true });
    return errorReply(this.client.file, "not_found", { status: 404 }, key);
  }

  /** Returns null if the preset does not have the requested object. */
  async readOfPreset(request: KeyedRequest): Promise<Reply | null> {
    const found = await this.#ofPreset(request)?.execute(() => undefined);
    // Trust the preset's "not found" only for an SDK. Another client may look up a success by its key or marker.
    const isSdk = /^Stripe\//.test(request.incoming.headers["user-agent"] ?? "");
    return found !== undefined && (isSdk || found.id !== undefined) ? found.reply : null;
  }

  /**
   * Uses the preset only for forms, which the SDKs send. A JSON request gets the generic response, which accepts any
   * fields.
   */
  #ofPreset({ incoming, text }: KeyedRequest): Handler | null | undefined {
    const isForm = /urlencoded/.test(incoming.headers["content-type"] ?? "") && parseJson(text) === undefined;
    return isForm || text === "" ? this.#preset?.handlerFor(incoming, text) : null;
  }

  #charge(request: KeyedRequest, made?: Executed): Reply {
    const id = made?.id ?? `ch_${randomUUID()}`;
    const { key, fields } = request;
    const field = (name: string): string => fieldText(fields, `/${name}`) ?? "";
    const reference = request.reference ?? field("reference");
    const reply = made?.reply ?? successReply(this.client.file, request, id);
    this.#charges.push({
      id,
      key,
      reference,
      amount: field("amount"),
      currency: field("currency"),
      status: "succeeded",
    });
    this.#note(request, "charged", id);
    // Without a marker, index every long value, because any of them may be the order number.
    const values = reference ? [] : [...fields.keys()].map((pointer) => fieldText(fields, pointer) ?? "");
    for (const name of [id, key, reference, ...values.filter(({ length }) => length >= NAME_CHARACTERS_MIN)])
      if (name) this.#made.set(name, reply);
    return reply;
  }

  #replay(request: KeyedRequest, first: Reply): RecordedResponse {
    const { statuses, marker } = this.client.contract.replay;
    const reply = first.status >= 400 ? first : replayOf(first, statuses[0] ?? first.status);
    this.#note(request, "replayed");
    return {
      reaction: marker ? withHeader(reply, marker.header, marker.value) : reply,
      kind: "success",
      hasEffect: false,
    };
  }

  #note({ key, reference }: KeyedRequest, result: CallResult, charge: string | null = null): void {
    this.#calls.push({ kind: "charge", key, reference, result, charge });
  }
}

function keyRefusal(contract: Contract, key: string | null): readonly [ErrorCode, ResponsePattern] | null {
  const malformed = key !== null && isMalformed(contract, key) ? firstOf(contract.key.malformed) : null;
  if (malformed !== null) return ["key_malformed", malformed];
  const missing = key ? null : firstOf(contract.key.missing);
  return missing === null ? null : ["key_missing", missing];
}

/**
 * Returns the scoped `name` under which a key is stored, and the fingerprint (`compared`) that a retry must match. By
 * default, keys are scoped by user, endpoint, and query.
 */
function scoped({ scope, fingerprint }: Contract, { key, digests }: KeyedRequest): { name: string; compared: string } {
  const treated = (how: string): readonly string[] =>
    SCOPES.filter((part) => (firstOf(scope[part]) ?? "separate") === how).map((part) => digests[part]);
  return {
    name: [...treated("separate"), key].join(" "),
    compared: [...treated("mismatch"), fingerprint === "none" ? "" : digests.body].join(" "),
  };
}

function firstOf<Choice>(promise: readonly Choice[] | string): Choice | null {
  return typeof promise === "string" ? null : (promise[0] ?? null);
}
