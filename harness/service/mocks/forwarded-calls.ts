/**
 * Simulates restoring a mock that the user runs, which has no checkpoints.
 * - A call that was made before, after the same writes, gets the stored response.
 * - Any other call goes to the mock with an unused key. If other plays have changed its object, it goes to a fresh copy
 *   (a "twin").
 * - If other plays may still have affected the response, a doubt is recorded and the play proves nothing.
 */
import type { Doubt } from "../../model/run/store-state.ts";
import type { DependencyFile } from "../../model/target/target-dependencies.ts";
import { digestOf } from "../processor/keyed-request.ts";
import type { Incoming, Reply } from "../processor/processor-server.ts";
import { bearsOn, namesInReply, type Subject } from "./call-subject.ts";
import { type Exchange, OwnServer } from "./own-server.ts";
import { replyOfTwin } from "./twin-objects.ts";

/** Statuses that a mock returns after a restart has lost its objects, or when a token or a quota has run out. */
const LOST_OBJECT = [404, 410];
const LOST_ACCESS = [401, 403, 429];

export interface ForwardedCall {
  readonly request: Incoming;
  readonly subject: Subject;
  /** The idempotency key of the call, or null for a read. */
  readonly key: string | null;
}

/**
 * A node in the linked list of calls so far: those of the current trial, and the recorded calls before its checkpoint.
 */
interface Step {
  readonly previous: Step | undefined;
  readonly exchange: Exchange;
  readonly key: string | null;
  /** A digest of the call and of the writes that affect it. */
  readonly situation: string;
}

interface Situation {
  readonly id: string;
  /** The earlier equal calls that followed the same writes, latest first. */
  readonly same: readonly Step[];
  /** The previous call with the same key. */
  readonly keyed: Exchange | undefined;
  /** The call with the same key that took effect. */
  readonly first: Exchange | undefined;
  /** The writes of this play that affect the call, in order. */
  readonly own: readonly Exchange[];
  /** All writes of other plays. `disturbing` has those that affect the call. */
  readonly foreign: readonly Exchange[];
  readonly disturbing: readonly Exchange[];
}

export class ForwardedCalls implements Disposable {
  /** The responses that may be unreliable, in the order in which they occurred. */
  doubts: readonly Doubt[] = [];
  readonly #name: string;
  readonly #file: DependencyFile;
  readonly #server: OwnServer;
  /**
   * The running call for each key, or digest if there is no key. Equal calls run one at a time, so that each sees the
   * previous one.
   */
  readonly #turns = new Map<string, Promise<unknown>>();
  #last: Step | undefined;
  #restores = 0;

  constructor(name: string, file: DependencyFile, url: string) {
    this.#name = name;
    this.#file = file;
    this.#server = OwnServer.at(url, file.key);
  }

  save() {
    return { last: this.#last, doubts: this.doubts };
  }

  restore({ last, doubts }: ReturnType<ForwardedCalls["save"]>): void {
    [this.#last, this.doubts] = [last, doubts];
    this.#restores += 1;
  }

  async replyTo(call: ForwardedCall): Promise<Reply> {
    const [id, restores] = [call.key ?? call.subject.digest, this.#restores];
    const turn = Promise.allSettled([this.#turns.get(id)]).then(async () => {
      const situation = this.#situationOf(call);
      const exchange = await this.#exchange(call, situation);
      if (restores !== this.#restores) return exchange.reply;
      this.#last = { previous: this.#last, exchange, key: call.key, situation: situation.id };
      if (exchange.doubt !== undefined)
        this.doubts = [...this.doubts, { dependency: this.#name, text: exchange.doubt }];
      return exchange.reply;
    });
    this.#turns.set(id, turn);
    return turn.finally(() => this.#turns.get(id) === turn && this.#turns.delete(id));
  }

  [Symbol.dispose](): void {
    this.#server[Symbol.dispose]();
  }

  #situationOf({ subject, key }: ForwardedCall): Situation {
    const steps: Step[] = [];
    for (let step = this.#last; step !== undefined; step = step.previous) steps.push(step);
    const effects = new Set(steps.map(({ exchange }) => exchange).filter(({ isEffect }) => isEffect));
    const bears = (write: Exchange): boolean => bearsOn(write.subject, write.names, subject);
    const withKey = steps.filter((step) => key !== null && step.key === key).map(({ exchange }) => exchange);
    const [own, first] = [[...effects].filter(bears).reverse(), withKey.find(({ isEffect }) => isEffect)];
    const foreign = this.#server.effects.filter((one) => !effects.has(one));
    const id = digestOf([subject.digest, first?.number, own.map(({ number }) => number).sort()]);
    const same = steps.filter((step) => step.situation === id && step.exchange.reply.status < 500);
    return { id, same, keyed: withKey[0], first, own, foreign, disturbing: foreign.filter(bears) };
  }

  async #exchange(call: ForwardedCall, situation: Situation): Promise<Exchange> {
    const { subject, key } = call;
    const { id, same, foreign, disturbing } = situation;
    // Number equal calls, so that a poll gets its stored responses in their original order.
    const place = `${id} ${same.length}`;
    const known = this.#server.responses.get(place);
    // Always forward an independent write without a key. It needs no restore, and the mock may have to react, as with a
    // callback.
    const isAlwaysSent = subject.isWrite && key === null && known?.isEffect && this.#server.isAlone(subject);
    if (known !== undefined && !isAlwaysSent) return known;
    const hasMovedOn = disturbing.length > 0 || (subject.names.length === 0 && foreign.length > 0);
    if (!subject.isWrite && same[0] !== undefined && hasMovedOn) return same[0].exchange;
    const exchange = await this.#send(call, situation);
    if (known !== undefined) return exchange.isEffect ? exchange : known;
    if (exchange.reply.status < 500) this.#server.responses.set(place, exchange);
    return exchange;
  }

  async #send({ request, subject, key }: ForwardedCall, given: Situation): Promise<Exchange> {
    const server = this.#server;
    const isKeyTaken = server.keyHeader === undefined && key !== null && !given.keyed && server.hasSeen(key);
    const sentKey = key && (given.keyed?.sentKey ?? server.unusedKey(key));
    const isDisturbed = this.#restores > 0 && given.disturbing.length > 0;
    const twin = isDisturbed ? await replyOfTwin(server, given.own, { request, subject, sentKey }) : null;
    const reply = twin?.reply ?? (await server.send(request, sentKey));
    const rest = subject.names.filter((name) => !twin?.ids.has(name));
    const reachesTwin = ({ names }: Exchange): boolean =>
      rest.length === subject.names.length || rest.some((name) => names.has(name));
    const situation = { ...given, disturbing: given.disturbing.filter(reachesTwin) };
    const isStale =
      this.#restores > 0 && reply.status < 500 && (isKeyTaken || this.#mayBeStale(subject, situation, reply));
    if (!subject.isWrite && situation.disturbing.length === 0)
      this.#server.certainReads.add(readDigest(subject, situation, reply));
    return server.add({
      request,
      subject,
      sentKey,
      reply,
      names: new Set([...subject.names, ...namesInReply(reply).values()]),
      isEffect: subject.isWrite && reply.status < 400 && situation.first === undefined,
      doubt: isStale ? this.#staleText(subject, reply) : this.#doubtOnKey(subject, situation, reply),
    });
  }

  #mayBeStale(subject: Subject, situation: Situation, reply: Reply): boolean {
    const { own, first, foreign, disturbing } = situation;
    const mustExist = own.length > 0 && !own.some((one) => one.subject.route.startsWith("DELETE "));
    if (LOST_OBJECT.includes(reply.status) && mustExist) return true;
    if (LOST_ACCESS.includes(reply.status) && this.#server.workingRoutes.has(subject.route)) return true;
    if (!subject.isWrite)
      return disturbing.length > 0 && !this.#server.certainReads.has(readDigest(subject, situation, reply));
    // Trust the response unless it rejects a new write, because only that can hide an effect. An accepted write is
    // recorded, and a write with a used key has no effect.
    if (reply.status < 400 || first !== undefined) return false;
    if (disturbing.length > 0) return true;
    // Other plays may have used up something that no call mentions, such as a balance.
    const hasAcceptedItsLike = this.#server.effects.some((one) => one.subject.form === subject.form);
    return !subject.hasIdInPath && foreign.length > 0 && hasAcceptedItsLike;
  }

  #staleText({ route }: Subject, { status }: Reply): string {
    return `your own mock of ${this.#name} cannot be restored, and the calls of other plays may have caused its ${status} to ${route}. Replace dependencies.${this.#name}.forward with \`respond\` or a preset`;
  }

  /** By default, calls with one key count as one effect. Returns a doubt if the mock gave the repeat a different id. */
  #doubtOnKey({ route }: Subject, { first }: Situation, reply: Reply): string | undefined {
    if (first === undefined || this.#file.key !== undefined || reply.status >= 400) return undefined;
    if (namesInReply(reply).get("/id") === namesInReply(first.reply).get("/id")) return undefined;
    return `your own mock of ${this.#name} gave another id when ${route} came again with its Idempotency-Key. If the real provider ignores that header, set dependencies.${this.#name}.ignoresKeys. If not, let your mock honour it`;
  }
}

/** A hash of a read, its response, and the routes of the earlier writes that affect it. */
function readDigest({ digest }: Subject, { own }: Situation, { status, body }: Reply): string {
  return digestOf([digest, own.map(({ subject }) => subject.route).sort(), status, String(body)]);
}
