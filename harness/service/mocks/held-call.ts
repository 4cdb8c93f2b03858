/**
 * Makes an outgoing call one step of an interleaving. The call waits at its replica's store proxy until the scheduler
 * releases it.
 */

import type { Reaction } from "../processor/processor-server.ts";
import type { HeldSession, SessionEvents, Step, StepResult } from "../store-proxy/held-session.ts";
import type { Statement } from "../store-proxy/statement.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import type { SeenCall } from "./seen-call.ts";

interface Parts {
  readonly call: SeenCall;
  /** Aborted when the target no longer waits for the response. */
  readonly left: AbortSignal;
  readonly execute: () => Promise<Reaction>;
}

export function asStep(proxy: StoreProxy, parts: Parts): Promise<Reaction> {
  return new Promise((resolve) => {
    proxy.admit((events) => {
      const session = new HeldCall(parts, events, resolve);
      // Report the step in a microtask, because the store proxy must register the session first.
      queueMicrotask(() => session.held && events.onHeld(session.held));
      return session;
    });
  });
}

class HeldCall implements HeldSession {
  readonly database: string;
  readonly pid = null;
  readonly isPaused = true;
  readonly keepsOthersWaiting = false;
  readonly isInTransaction = false;
  held: Step | null;
  isEnded = false;
  readonly #parts: Parts;
  readonly #events: SessionEvents;
  readonly #respond: (reaction: Reaction | Promise<Reaction>) => void;
  #reaction: Promise<Reaction> | null = null;

  constructor(parts: Parts, events: SessionEvents, respond: (reaction: Reaction | Promise<Reaction>) => void) {
    const { dependency, route, noun, key, names } = parts.call;
    this.database = dependency;
    this.#parts = parts;
    this.#events = events;
    this.#respond = respond;
    const touched = [`call to ${dependency}`];
    const writes = noun === null ? [] : touched;
    const access = { kind: noun === null ? "read" : "write", reads: touched, writes, locks: false } as const;
    const statement: Statement = { text: `call ${dependency} ${route}`, ...access, touchesAll: false };
    const identity = [statement.text, key, ...names].join(" ");
    this.held = {
      session: this,
      statement,
      publishes: writes,
      identity,
      isSplitCommit: false,
      heldAt: performance.now(),
    };
    // Execute the call if the service stops waiting, because a call that was sent still takes effect.
    parts.left.addEventListener("abort", () => this.#end(this.#execute(), true));
  }

  async release(): Promise<StepResult> {
    // Ignore an error here, because the mock's server turns it into a response.
    await this.#execute().catch(() => undefined);
    return { result: this.#parts.call.result, hasFailed: false };
  }

  async refuse(): Promise<StepResult> {
    this.held = null;
    this.#reaction ??= Promise.resolve("close");
    return { result: "error: the connection was closed", hasFailed: true };
  }

  deliver(): void {
    this.#end(this.#execute(), false);
  }

  open(): void {
    this.deliver();
  }

  cut(): void {
    this.#end("close", false);
  }

  #execute(): Promise<Reaction> {
    this.held = null;
    this.#reaction ??= this.#parts.execute();
    return this.#reaction;
  }

  #end(reaction: Reaction | Promise<Reaction>, isLost: boolean): void {
    if (this.isEnded) return;
    this.isEnded = true;
    this.held = null;
    this.#respond(reaction);
    this.#events.onEnded(this, isLost);
  }
}
