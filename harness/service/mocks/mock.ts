/** The mock of one dependency: it routes each call, tracks its key, records it, and injects faults. */

import { setTimeout as sleep } from "node:timers/promises";
import { bodyFields, type Fields } from "../../model/client/request-fields.ts";
import type { ProcessorBehaviour } from "../../model/run/fault.ts";
import {
  type DependencyFacts,
  type OutboundResult,
  PROVIDER_RETRY_AFTER_S,
  routeLine,
} from "../../model/run/outbound.ts";
import { withoutIds } from "../../model/target/operation.ts";
import { type DependencyFile, declaredKeyOf, type KeyPlace } from "../../model/target/target-dependencies.ts";
import { KeyStore, type KeyUse } from "../processor/key-store.ts";
import { digestOf, unpacked, valueIn } from "../processor/keyed-request.ts";
import type { Incoming, Reaction, Reply } from "../processor/processor-server.ts";
import { withHeader } from "../processor/replies.ts";
import type { Saveable } from "../processor/saveable.ts";
import { SavedMap } from "../processor/saved-map.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import { AnnouncedObjects } from "./announced-objects.ts";
import { digestWithoutKey, likenessOf } from "./call-digest.ts";
import type { CallFaults } from "./call-faults.ts";
import type { CallLog } from "./call-log.ts";
import { subjectOf } from "./call-subject.ts";
import type { ServedCall } from "./call-tap.ts";
import { executedBy, handlerOf, isRead, routeOf } from "./declared-routes.ts";
import { eventIdFieldIn } from "./event-id.ts";
import { callRow, ExecutedCalls } from "./executed-calls.ts";
import { ForwardedCalls } from "./forwarded-calls.ts";
import { asStep } from "./held-call.ts";
import { Lookups } from "./lookups/lookups.ts";
import { namesInCall, newNamesIn } from "./names.ts";
import { type Executed, type Handler, NO_PRESET, newId, type Preset } from "./preset.ts";
import { PRESETS } from "./presets/list.ts";
import type { SeenCall } from "./seen-call.ts";

/** A stalled call is closed after this time, as a gateway would do. Stripe's SDKs would wait for 80 s. */
const STALL_MS = 2_000;

export class Mock {
  readonly name: string;
  file: DependencyFile;
  keyPlace: KeyPlace | null;
  readonly announced = new AnnouncedObjects();
  readonly lookups: Lookups;
  readonly #preset: Preset;
  readonly #keys = new KeyStore<Executed>();
  /**
   * The last PUT or DELETE of each URL. An identical repeat counts as a replay, because these methods are idempotent
   * (RFC 9110 section 9.2.2).
   */
  readonly #lastWrites = new SavedMap<{ readonly payload: string; readonly at: number }>();
  /** The provider account of the first call that had an idempotency key. Keys from other accounts get a suffix. */
  #usualAccount: string | undefined;
  #executed: ExecutedCalls | undefined;
  readonly #log: CallLog;
  readonly #faults: CallFaults;

  constructor(name: string, file: DependencyFile, log: CallLog, faults: CallFaults, preset?: Preset) {
    this.name = name;
    this.file = file;
    this.#preset = preset ?? (file.preset === undefined ? NO_PRESET : PRESETS[file.preset](file));
    this.keyPlace = declaredKeyOf(file) ?? this.#preset.key;
    this.lookups = new Lookups(file, this.#preset !== NO_PRESET);
    this.#log = log;
    this.#faults = faults;
  }

  /** Removes the `key` setting of the target file. Call it only before any call has had a key. */
  dropKey(): void {
    const { key: _key, keyConfirmed: _confirmed, ...file } = this.file;
    this.file = file;
    this.keyPlace = this.#preset.key;
  }

  get facts(): DependencyFacts {
    const { searchLagMs } = this.#preset;
    return {
      honoursKeys: this.keyPlace !== null,
      atMostOnce: this.file.atMostOnce ?? false,
      ...(this.file.atMostOnce === undefined && { isRepeatOpen: true }),
      ...(searchLagMs && { searchLagMs }),
    };
  }

  /**
   * Handles one call to the mock. `caller` is a replica's number, a worker's name, or null for any other process.
   * `proxy` is the replica's store proxy.
   */
  async serve(request: Incoming, caller: number | string | null, proxy?: StoreProxy): Promise<ServedCall> {
    const { method, path, query, headers } = request;
    const text = unpacked(request.body, headers["content-encoding"]);
    const fields = bodyFields(text, headers["content-type"] ?? "");
    const declared = handlerOf(this.file, this.announced.over(this.#preset), request, text);
    const keyPlace = this.#preset.keysOnlyPosts && method !== "POST" ? null : this.keyPlace;
    const key = (keyPlace && valueIn(request, text, fields, keyPlace)) || null;
    const usualKey = this.file.ignoresKeys ? undefined : headers["idempotency-key"];
    const handler = this.lookups.over(declared, { request, text, fields, key: key ?? usualKey?.toString() ?? null });
    const call = this.#log.add({
      dependency: this.name,
      route: handler?.route ?? routeOf(request),
      noun: handler === null ? (isRead(request, text) ? null : "call") : handler.noun,
      key: key && this.#inAccount(key, request),
      digest: digestWithoutKey(request, fields, this.keyPlace),
      likeness: handler?.noun && this.keyPlace === null ? likenessOf(text) : undefined,
      undeclaredKey: this.file.preset === undefined && keyPlace === null && usualKey ? digestOf(usualKey) : undefined,
      ...(this.file.ignoresKeys && "idempotency-key" in headers && { hasIgnoredKey: true }),
      isGuarded: handler?.isGuarded ?? false,
      marker: handler?.marker,
      ...(typeof caller === "string" ? { replica: null, worker: caller } : { replica: caller }),
      names: namesInCall(request, text),
      ...(this.#executed && { left: request.left, path: withoutIds(path) }),
      ...(!this.file.preset &&
        !keyPlace &&
        !usualKey &&
        !this.file.ignoresKeys && { eventIdField: eventIdFieldIn(fields) }),
    });
    try {
      if (handler === null) return { call, reaction: this.#refuse(call, "undeclared") };
      if (handler.unmodelled !== undefined) return { call, reaction: this.#refuseParameter(call, handler.unmodelled) };
      const usesKey = key !== null && (handler.noun !== null || this.#preset.keysOnlyPosts);
      if (usesKey && key.length > (this.#preset.keyLengthMax ?? Infinity))
        return { call, reaction: this.#refuseKey(call) };
      const payload = digestOf([method, path, query, [...fields].sort()]);
      const restored = this.#onRestoredServer(
        handler,
        call,
        request,
        fields,
        key ?? (keyPlace === null ? usualKey : undefined),
      );
      const recorded = this.#executed?.recording(restored, call, callRow(request, fields, keyPlace)) ?? handler;
      const execute = () => {
        if (handler.noun !== null) return this.#write(call, recorded, payload);
        return this.#read(call, () =>
          usesKey ? this.#update(call, recorded, payload) : this.#replyOf(call, recorded),
        );
      };
      const isStep = proxy?.isScheduled && this.#log.isOfRequest(call);
      const reaction = await (isStep ? asStep(proxy, { call, left: request.left, execute }) : execute());
      if (handler.news !== undefined) await this.#log.news.publish(handler.news(), call);
      if (call.result === "executed" && ["PUT", "DELETE"].includes(method))
        this.#noteWrite(call, path + query, payload);
      return { call, reaction: closingAfterError(reaction) };
    } finally {
      this.#log.end(call);
    }
  }

  /**
   * Frees memory during a long load test. Deletes the idempotency keys, objects, and PUT or DELETE records that were
   * last used before `time`, a `performance.now()` value. A replay or a retrieval counts as a use. It keeps keys in
   * flight, seed data, objects that a kept object refers to, and the `CallLog`.
   *
   * A later call with a deleted key takes effect again and looks like a duplicate. So `time` must be before the start
   * of every operation that can still be retried. The cost grows with the stored data, so call this periodically and
   * not for each call.
   */
  forgetBefore(time: number): void {
    this.#keys.forgetBefore(time);
    this.lookups.objects.forgetBefore(time);
    this.#preset.forgetBefore?.(time);
    for (const [url, { at }] of this.#lastWrites) if (at < time) this.#lastWrites.delete(url);
  }

  /**
   * The mock's state for checkpoints. After this method is first called, the mock keeps its executed calls and
   * generates deterministic ids.
   */
  restorable(): ExecutedCalls {
    const { forward } = this.file;
    const account: Saveable<string | undefined> = {
      save: () => this.#usualAccount,
      restore: (saved) => {
        this.#usualAccount = saved ?? this.#usualAccount;
      },
    };
    this.#executed ??= new ExecutedCalls(
      [this.#keys, this.announced, this.#lastWrites, this.#preset.state, this.lookups.objects, account],
      forward === undefined ? undefined : new ForwardedCalls(this.name, this.file, forward),
    );
    this.lookups.onGuess = (guess) => this.#executed?.noteGuess({ ...guess, dependency: this.name });
    return this.#executed;
  }

  /**
   * In runs with checkpoints, sends a forwarded call through `ForwardedCalls`. Otherwise returns the handler unchanged.
   */
  #onRestoredServer(handler: Handler, call: SeenCall, request: Incoming, fields: Fields, key: unknown): Handler {
    const forwarded = this.#executed?.forwarded;
    if (!handler.isForwarded || forwarded === undefined) return handler;
    const subject = subjectOf(call, request, fields);
    const own = { request, subject, key: subject.isWrite && key ? String(key) : null };
    return { ...handler, execute: async () => executedBy(await forwarded.replyTo(own)) };
  }

  /**
   * Qualifies a key with its account, because the same text in another account is a different key, also for the judge.
   */
  #inAccount(key: string, request: Incoming): string {
    const account = this.#preset.accountOf?.(request) ?? "";
    this.#usualAccount ??= account;
    return account === this.#usualAccount ? key : `${key} (in account ${digestOf(account).slice(0, 8)})`;
  }

  async #read(call: SeenCall, read: () => Promise<Reaction>): Promise<Reaction> {
    call.result = "read";
    const error = this.#preset.errorReply("fatal", null);
    if ((await this.#faults.pass(call, "before")) === "fail" || this.#faults.isDown(call)) return error;
    const behaviour = this.#faults.behaviourFor(call, this.#hasRetryingSdk);
    if (behaviour !== undefined) return this.#misbehave(call, behaviour, "close");
    const reaction = await read();
    return ({ go: reaction, fail: error, close: "close" } as const)[await this.#faults.pass(call, "after")];
  }

  async #replyOf(call: SeenCall, handler: Handler): Promise<Reply> {
    const { reply, parameter } = await this.#execute(handler);
    if (parameter !== undefined) call.made = { parameter };
    return reply;
  }

  /**
   * Whether clients may retry an injected error, so that their retries must fail too. A preset has an error that its
   * SDK does not retry.
   */
  get #hasRetryingSdk(): boolean {
    return this.file.preset === undefined;
  }

  /** Handles a call that is not an effect but still uses up its key. */
  async #update(call: SeenCall, handler: Handler, payload: string): Promise<Reaction> {
    const used = this.#keys.get(String(call.key));
    const reply = await (used ? this.#again(call, handler, payload, used) : this.#first(call, handler, payload));
    if (call.result !== "mismatch") Object.assign(call, { result: "read", made: {} });
    return reply;
  }

  async #write(call: SeenCall, handler: Handler, payload: string): Promise<Reaction> {
    const error = this.#preset.errorReply("fatal", call.noun);
    if ((await this.#faults.pass(call, "before")) === "fail" || this.#faults.isDown(call)) return error;
    const used = call.key === null || this.#preset.ignoresKeys ? undefined : this.#keys.get(call.key);
    if (used && this.#dropsOnGuess(call, handler, used)) {
      call.isDroppedOnGuess = true;
      this.#executed?.noteDropped(call);
    }
    const reaction = await (used ? this.#again(call, handler, payload, used) : this.#first(call, handler, payload));
    return ({ go: reaction, fail: error, close: "close" } as const)[await this.#faults.pass(call, "after")];
  }

  /** Whether this repeat would take effect again if the guess is wrong, and the provider ignores keys. */
  #dropsOnGuess(call: SeenCall, handler: Handler, { result: first }: KeyUse<Executed>): boolean {
    const isGuess = this.file.keyConfirmed === false && this.file.preset === undefined && !handler.isForwarded;
    const isHarmless = /^(PUT|DELETE) /.test(call.route) || (first !== null && first.result !== "executed");
    return isGuess && !isHarmless;
  }

  async #first(call: SeenCall, handler: Handler, payload: string): Promise<Reaction> {
    const behaviour = call.noun === null ? undefined : this.#faults.behaviourFor(call, this.#hasRetryingSdk);
    if (behaviour?.do.endsWith("-before")) return this.#misbehave(call, behaviour, "close");
    const claim = call.key === null ? null : this.#keys.claim(call.key, payload);
    if (behaviour?.do === "late") await sleep(behaviour.ms);
    const executed = behaviour?.do === "decline" ? this.#decline(call, handler) : await this.#execute(handler);
    if (executed.result === "executed" || executed.result === "declined" || executed.keepsKey)
      claim?.complete(executed);
    else claim?.release();
    call.result = executed.result;
    const names = newNamesIn(executed.reply.body, call.names);
    call.made = { id: executed.id, amount: executed.amount, undoes: executed.undoes, names };
    return behaviour === undefined ? executed.reply : this.#misbehave(call, behaviour, executed.reply);
  }

  async #again(call: SeenCall, handler: Handler, payload: string, used: KeyUse<Executed>): Promise<Reply> {
    const first = used.result;
    call.made = { id: first?.id };
    // Forward the repeat, unless the first call was declined: the other server never saw a decline that was injected
    // here.
    if (handler.isForwarded && first?.result !== "declined") {
      const { result, reply } = await this.#execute(handler);
      const refusal = used.request !== payload ? "mismatch" : first === null ? "in-flight" : "refused";
      call.result = result === "failed" ? result : result === "refused" ? refusal : "replayed";
      return reply;
    }
    if (used.request !== payload) return this.#refuse(call, "mismatch");
    if (first === null) return this.#refuse(call, "in-flight");
    call.result = first.result === "refused" ? "refused" : "replayed";
    const { replayHeader } = this.#preset;
    return replayHeader === undefined ? first.reply : withHeader(first.reply, replayHeader, "true");
  }

  async #execute(handler: Handler): Promise<Executed> {
    return handler.execute((key) => this.#keys.get(key)?.result);
  }

  #decline({ noun }: SeenCall, handler: Handler): Executed {
    const reply = this.#preset.errorReply("declined", noun);
    const declined = handler.decline?.() ?? { result: "declined", reply };
    return declined.result === "declined" ? { id: newId("declined"), ...declined } : declined;
  }

  async #misbehave(call: SeenCall, behaviour: ProcessorBehaviour, reply: Reply | "close"): Promise<Reaction> {
    const own = this.#preset.reactions?.[behaviour.do];
    if (own !== undefined) return own;
    switch (behaviour.do) {
      case "fail-before":
      case "fail-after":
        return this.#preset.errorReply("unavailable", call.noun);
      case "outage-before":
        return this.#preset.errorReply("fatal", call.noun);
      case "outage-after":
        return { ...this.#preset.errorReply("fatal", call.noun), status: 504 };
      case "throttle-before":
        return this.#throttle(call, "throttled");
      case "busy-before":
        return this.#throttle(call, "busy");
      case "refuse-before":
        call.result = "declined";
        call.isUnstored = true;
        return this.#preset.errorReply("invalid", call.noun);
      case "stall-before":
      case "stall-after":
        return sleep(STALL_MS, "close");
      case "close-before":
      case "close-after":
        return "close";
      case "truncate":
        return reply === "close" ? reply : { ...reply, isTruncated: true };
      case "decline":
      case "late":
        return reply;
    }
  }

  #throttle(call: SeenCall, problem: "throttled" | "busy"): Reply {
    const reply = this.#preset.errorReply(problem, call.noun);
    call.throttled = reply.status;
    return withHeader(reply, "retry-after", String(PROVIDER_RETRY_AFTER_S));
  }

  #refuse(call: SeenCall, problem: OutboundResult & ("undeclared" | "mismatch" | "in-flight")): Reply {
    call.result = problem;
    if (problem === "mismatch" && call.noun !== null) this.#executed?.noteMismatch(call);
    return this.#preset.errorReply(problem, call.noun);
  }

  #refuseParameter(call: SeenCall, parameter: string): Reply {
    call.result = "undeclared";
    call.made = { parameter };
    const line = routeLine({ ...call, parameter });
    const message = `Idemproof does not model the parameter ${parameter}. If it does not matter here, add \`${line}\`.`;
    return this.#preset.errorReply("unmodelled", call.noun, message);
  }

  #refuseKey(call: SeenCall): Reply {
    call.result = "refused";
    const message = `An idempotency key can have at most ${this.#preset.keyLengthMax} characters.`;
    return this.#preset.errorReply("long-key", call.noun, message);
  }

  #noteWrite(call: SeenCall, url: string, payload: string): void {
    call.isGuarded = true;
    if (this.#lastWrites.get(url)?.payload === payload) call.result = "replayed";
    this.#lastWrites.set(url, { payload, at: performance.now() });
  }
}

/**
 * Closes the connection after an error. Stripe's Node.js SDK does not read an error that it retries, and the open
 * connection keeps its process alive. A script in a loop would then not run again, and its work would look lost.
 */
function closingAfterError(reaction: Reaction): Reaction {
  return typeof reaction !== "string" && reaction.status >= 400
    ? withHeader(reaction, "connection", "close")
    : reaction;
}
