/** Makes a recorded request do nothing, in each way that a trial can, and collects what the service responds. */

import { setTimeout as sleep } from "node:timers/promises";
import { bodyFieldsOf } from "../../http/actions/request/body-fields.ts";
import { bodyTextOf, changed, withReplaced } from "../../http/actions/request/exact-request.ts";
import type { HandlerPoint } from "../../model/run/trial-plan.ts";
import { isRecordTable } from "../../model/run/usual-names.ts";
import type { HttpRequest, Outcome, Responded } from "../../model/target/operation.ts";
import { type Cause, filledIn, type Idle, isOk } from "../../model/target/refusals/samples.ts";
import { keepSecretsOf } from "../../service/recorded-secrets.ts";
import { until } from "../../service/until.ts";
import { sequenceTrial } from "../plans/route-plans.ts";
import type { Action } from "../play/gate/breakpoints.ts";
import type { Play } from "../play/play.ts";
import { RouteSetting } from "../play/route-setting.ts";
import { QUIET_MS } from "../play/service/waits.ts";
import type { Checkpoint } from "../play/state/checkpoint.ts";
import { isSpreadId } from "../play/state/spread-ids.ts";
import { freshId } from "./identity/client-ids.ts";
import type { ProbeSetting } from "./identity/probe.ts";
import type { JourneyRequest } from "./journey-requests.ts";
import { PAUSES_MS } from "./record-test.ts";

/** How long a duplicate may take to be refused. A service that takes longer lets it wait for the first request. */
const HOLD_MS = 250;
/** A request that fails may never get a response. */
const HANGS_AFTER_MS = 1_000;
/** Few balances cover this many times an amount. A smaller number than `least` may be a count that the service loops over. */
const TOO_MUCH = { times: 1_000, least: 50 };
const UNKNOWN_ID = "987654";

interface Played {
  readonly response: Responded | undefined;
  readonly hasWorked: boolean;
}

export class IdleRequests {
  readonly #setting: ProbeSetting;
  readonly #recorded: JourneyRequest;
  readonly #steps: readonly HandlerPoint[];

  constructor(setting: ProbeSetting, recorded: JourneyRequest) {
    this.#setting = setting;
    this.#recorded = recorded;
    this.#steps = recorded.steps.flatMap(({ at }) => (at.isLate || at.statement === undefined ? [] : at));
  }

  /** A second success shows which fields vary by themselves. */
  async success(): Promise<readonly Responded[]> {
    const { response, hasWorked } = await this.#play(this.#recorded.request, this.#recorded.before);
    return response && hasWorked && isOk(response) ? [response] : [];
  }

  /** Fails the first statement. A service may do without that one, as without a cache, so the first write is next. */
  async failed(): Promise<readonly Idle[]> {
    const [first] = this.#steps;
    const write = this.#steps.find((one) => one !== first && one.kind === "write");
    const idle = await this.#faulted("failed", first, "fail");
    return idle.length > 0 ? idle : this.#faulted("failed", write, "fail");
  }

  async refusedByProvider(): Promise<readonly Idle[]> {
    const call = this.#steps.find(({ kind }) => kind === "call");
    return [...(await this.#faulted("failed", call, "fail")), ...(await this.#faulted("declined", call, "decline"))];
  }

  /** A framework may refuse a wrong type before the handler runs, so one copy has a valid form and cannot be served. */
  async invalid(): Promise<readonly Idle[]> {
    const { request, before } = this.#recorded;
    const [field] = this.#fields();
    const path = request.path.replace(/(?<=\/)(\d+|[\w-]*\d[\w-]{10,})(?=[/?]|$)/, (id) =>
      /^\d+$/.test(id) ? UNKNOWN_ID : freshId({ value: id }),
    );
    const size = typeof field?.value === "number" ? field.value : undefined;
    const elsewhere = path === request.path ? undefined : changed(request, { path });
    const unservable = size !== undefined && size >= TOO_MUCH.least ? field?.set(size * TOO_MUCH.times) : elsewhere;
    const idle: Idle[] = [];
    for (const copy of [field?.set(size === undefined ? "" : -1), unservable])
      if (copy) idle.push(...idleOf("invalid", await this.#play(copy, before)));
    return idle;
  }

  async repeat(): Promise<readonly Idle[]> {
    return idleOf("repeat", await this.#play(this.#recorded.request, this.#recorded.settled));
  }

  async mismatch(): Promise<readonly Idle[]> {
    const [field] = this.#fields();
    const value = field?.value;
    const copy = field?.set(typeof value === "number" ? value + 1 : freshId({ value: String(value) }));
    return copy ? idleOf("mismatch", await this.#play(copy, this.#recorded.settled)) : [];
  }

  /** A refusal that a new key gets too, such as "the cart is empty", is not about the key. */
  async withNewKey(): Promise<readonly Idle[]> {
    const { request, key = "", settled } = this.#recorded;
    return idleOf("invalid", await this.#play(withReplaced(request, key, freshId({ value: key })), settled));
  }

  /** Sends a duplicate while the request is held. If no statement can be held, it sends both at once. */
  async inFlight(): Promise<readonly Idle[]> {
    const { target, service } = this.#setting;
    const { name, request, before, tookMs } = this.#recorded;
    const writes = this.#steps.filter(({ kind }) => kind === "write");
    const at = this.#steps.find(({ kind }) => kind === "call") ?? writes[1] ?? writes[0];
    if (at === undefined && !service.refusals.hasEnvelope) return [];
    let early: readonly Outcome[] = [];
    await this.#play(request, before, async (play) => {
      if (at === undefined) {
        await play.send([name, name], 0);
        early = play.outcomes;
        return;
      }
      let duplicate: Promise<unknown> | undefined;
      const onHit = async (): Promise<Action> => {
        duplicate = play.send([name], 0);
        const isOver = async () => play.outcomes.length > 0 || (await target.waits.isBlocked());
        // The play awaits the duplicate below, and gets its error there.
        await Promise.race([duplicate, until(isOver, HOLD_MS + 2 * tookMs)]).catch(() => undefined);
        early = [...play.outcomes];
        return "go";
      };
      const disarm = target.gate.arm({ at, isAfter: false, onHit });
      await play.send([name], 0).finally(disarm);
      await duplicate;
    });
    return early.flatMap((response) => (response.kind === "responded" ? { cause: "in-flight", response } : []));
  }

  /** Lists the fields of the request's body. Numbers come first, from the largest to the smallest. */
  #fields() {
    const { request, key, before } = this.#recorded;
    const all = bodyFieldsOf(request).filter(({ value }) => String(value) !== key && typeof value !== "boolean");
    const isRpc = all.some(({ name }) => name === "jsonrpc");
    const sizeOf = (value: unknown): number =>
      typeof value !== "number" ? -1 : isSpreadId(before, String(value)) ? 0 : value;
    return all
      .filter(({ name }) => !isRpc || name.startsWith("params"))
      .sort((one, other) => sizeOf(other.value) - sizeOf(one.value));
  }

  async #faulted(cause: Cause, at: HandlerPoint | undefined, action: Action): Promise<readonly Idle[]> {
    if (at === undefined) return [];
    let isHit = false;
    const onHit = async (): Promise<Action> => {
      isHit = true;
      return action;
    };
    const played = await this.#play(this.#recorded.request, this.#recorded.before, (play) => {
      const disarm = this.#setting.target.gate.arm({ at, isAfter: false, onHit });
      return this.#send(play).finally(disarm);
    });
    return isHit ? idleOf(cause, played) : [];
  }

  #send(play: Play): Promise<unknown> {
    const { name, tookMs } = this.#recorded;
    const hangsUp = sleep(HANGS_AFTER_MS + 5 * tookMs, undefined, { ref: false });
    return play.send([name], 0, { hangsUp });
  }

  async #play(copy: HttpRequest, from: Checkpoint, work = (play: Play) => this.#send(play)): Promise<Played> {
    const recorded = this.#recorded;
    const request = copy === recorded.request ? copy : (recorded.sign?.(copy) ?? copy);
    keepSecretsOf({ url: request.path, headers: request.headers, body: bodyTextOf(request) });
    const { plays, target } = new RouteSetting(this.#setting, { ...recorded, request }, from);
    const play = await plays.begin(sequenceTrial("clean", [recorded.name]));
    await work(play);
    const changes = target.state.changes(play.base, await target.state.checkpoint());
    // Work that follows the response would otherwise write into the next play.
    const isLate = !target.noise.isEqual(target.state.changes(recorded.responded, recorded.settled), []);
    await target.waits.drain(QUIET_MS);
    await target.waits.settle(isLate && target.polls.size === 0 ? PAUSES_MS.short : QUIET_MS);
    const [outcome] = play.outcomes;
    // A handler that has not responded may still be at work.
    if (outcome?.kind !== "responded") await target.state.restore(from, { restarts: true });
    const usual = target.state
      .changes(recorded.before, recorded.responded)
      .filter((one) => !target.noise.isEqual([one], []));
    const done = usual.filter(({ place, kind }) => changes.some((one) => one.place === place && one.kind === kind));
    const response = outcome?.kind === "responded" ? outcome : undefined;
    // Another value may take another path, and be served with fewer writes, as an order that waits for a review is.
    const hasResult = response && [...filledIn(recorded.response).keys()].every((one) => filledIn(response).has(one));
    const isServed = copy !== recorded.request && hasResult === true && done.some(({ place }) => !isRecordTable(place));
    return { response, hasWorked: done.length === usual.length || isServed };
  }
}

function idleOf(cause: Cause, { response, hasWorked }: Played): readonly Idle[] {
  return response && !hasWorked ? [{ cause, response }] : [];
}
