/** Sends single operations from any checkpoint. It restores the stores only if they hold another state. */

import { sequenceTrial } from "../../../plans/route-plans.ts";
import { type Play, TOO_MANY_REQUESTS } from "../../../play/play.ts";
import type { RestoreOptions } from "../../../play/service/stored-state.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { type Edit, PLENTY, withMoreHeadroom } from "../limits/resource-edits.ts";
import { resourcesAmong } from "../limits/resources.ts";
import { recordingOf } from "../rivals/recording.ts";
import { sendAction } from "../rivals/send-action.ts";
import { freshVersions } from "./fresh-versions.ts";
import type { Wish } from "./new-operation.ts";
import { newOperation } from "./new-operation.ts";
import type { Sample } from "./object-kinds.ts";
import type { Position, Trace } from "./position.ts";
import { levelAt } from "./position.ts";

export interface SentOperation {
  readonly trace: Trace;
  readonly isSuccess: boolean;
  /** Whether one of the target file's `rules` seemed broken after this request. */
  readonly breaksRule: boolean;
  readonly hasVersion: boolean;
  readonly next: Position;
}

const INITIAL_STATE = "in a search of states";

export class Sender {
  /** The route that is being tested now. It is reassigned, because all routes of an object share one `Sender`. */
  route: JourneyRoute;
  requests = 0;
  ms = 0;
  #open: { readonly play: Play; readonly checkpoint: Checkpoint; readonly playCount: number } | undefined;

  constructor(route: JourneyRoute) {
    this.route = route;
  }

  /** Sends one operation. Returns undefined if it cannot be built or sent, or if it hits a rate limit. */
  async send(from: Position, sample: Sample, wish: Wish, role: Trace["role"]): Promise<SentOperation | undefined> {
    const { request: recorded } = sample;
    const versions = wish.versions ?? (await freshVersions(this, from, sample));
    const { copy, chosen } = newOperation(recordingOf(this.route), from, sample, { ...wish, versions }) ?? {};
    if (!copy || !chosen) return undefined;
    const startedAt = performance.now();
    let play = await this.#playAt(from.checkpoint, {});
    let { exchange: sent, problem } = await sendAction(this.route, play, recorded, copy);
    // After a rate limit, restart the service and try again. That resets a limit which is counted in memory.
    if (play.hasMetRateLimit && this.route.run.facts.repeat?.status !== TOO_MANY_REQUESTS) {
      play = await this.#playAt(from.checkpoint, { restarts: true });
      ({ exchange: sent, problem } = await sendAction(this.route, play, recorded, copy));
    }
    this.requests += 1;
    this.ms += performance.now() - startedAt;
    if (sent === undefined || play.hasMetRateLimit) return undefined;
    const isUnchanged = writtenRows(sent).length === 0;
    const checkpoint = isUnchanged ? from.checkpoint : sent.settled;
    if (!isUnchanged) await play.rules?.look(checkpoint);
    const breaksRule = Boolean(play.rules?.broken.length);
    if (!breaksRule) this.#open = { play, checkpoint, playCount: this.#playCount };
    const [trace, isSuccess] = [{ recorded, sent, chosen, role }, problem === undefined];
    return {
      trace,
      isSuccess,
      breaksRule,
      hasVersion: versions.size > 0,
      next: { ...from, checkpoint, trail: isSuccess ? [...from.trail, trace] : from.trail },
    };
  }

  /** Sends recorded requests again, with new ids and names. It skips one that fails, because it may not be needed. */
  async replay(from: Position, requests: readonly JourneyRequest[], role: Trace["role"] = "setup"): Promise<Position> {
    let position = from;
    for (const request of requests) {
      const send = (...renews: Wish["renews"]) => this.send(position, { request, object: undefined }, { renews }, role);
      const first = await send("id", "name");
      // If the request was refused, try again with new texts too, because a text such as a title may have to be unique.
      const sent = first?.isSuccess === false ? await send("id", "name", "text") : first;
      const last = sent?.isSuccess === false && role === "setup" ? await this.#sendWithStock(position, request) : sent;
      if (last?.isSuccess) position = last.next;
    }
    return position;
  }

  /** Applies edits to a state. Returns undefined if a store rejects them. */
  async edit(from: Position, edits: readonly Edit[]): Promise<Position | undefined> {
    if (edits.length === 0) return from;
    const { target } = this.route;
    const play = await this.#playAt(from.checkpoint, {});
    if (!(await target.state.edit((now) => edits.reduce((edited, edit) => edit(edited), now)))) return undefined;
    const checkpoint = await target.state.checkpoint();
    this.#open = { play, checkpoint, playCount: this.#playCount };
    return { ...from, checkpoint };
  }

  /**
   * Refills the stock or balance that a request needs, and sends it.
   * The test may have seeded only enough for its own requests.
   */
  async #sendWithStock(from: Position, request: JourneyRequest): Promise<SentOperation | undefined> {
    const sample = { request, object: undefined };
    const edits = resourcesAmong(recordingOf(this.route).rowsOf(request), tablesIn(request.before)).flatMap(
      (resource) => {
        const level = resource.kind !== "capacity" && levelAt(from, sample, resource);
        return level && level.headroom < resource.need ? withMoreHeadroom(resource, level, PLENTY[1]) : [];
      },
    );
    const edited = edits.length > 0 ? await this.edit(from, edits) : undefined;
    return edited && this.send(edited, sample, { renews: ["id", "name"] }, "setup");
  }

  get #playCount(): number {
    return this.route.service.state.trialPlans.size;
  }

  async #playAt(checkpoint: Checkpoint, options: RestoreOptions): Promise<Play> {
    const open = this.#open;
    this.#open = undefined;
    const isUntouched = open?.playCount === this.#playCount && open.play.setting.requests === this.route.requests;
    if (isUntouched && open.checkpoint === checkpoint) return open.play;
    this.route.checkpoints.set(INITIAL_STATE, checkpoint);
    return this.route.plays.begin(sequenceTrial("clean", [this.route.name], { story: INITIAL_STATE }), options);
  }
}
