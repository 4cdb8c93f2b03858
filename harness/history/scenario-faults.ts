/** The faults of one scenario: when each was active, and which ones never fired. */

import type { Event } from "../model/run/event.ts";
import { faultName } from "../model/run/fault-name.ts";
import type { FaultWindow, History } from "../model/run/history.ts";

type FaultEvent = Extract<Event, { type: "fault" }>;

export class ScenarioFaults {
  readonly windows: FaultWindow[] = [];
  /** Descriptions of the armed faults that have not fired yet, by id. */
  readonly #armed = new Map<string, string>();
  #missed: string[] = [];
  forestalled: { readonly fault: string; readonly words: string }[] = [];
  /** Descriptions of the faults that cannot fire, because the service never runs the step that they wait for. */
  absent: string[] = [];
  impossible: History["impossibleFault"];

  add(event: FaultEvent): void {
    const id = event.id ?? `${event.fault} ${event.replica}`;
    switch (event.state) {
      case "armed":
        this.#armed.set(id, wordsFor(event));
        return;
      case "injected":
        this.#armed.delete(id);
        if (!event.isControl) this.windows.push(windowOf(id, event));
        return;
      case "missed":
      case "forestalled":
        this.#armed.delete(id);
        if (event.isAbsent) this.absent.push(wordsFor(event));
        else if (event.state === "missed") this.#missed.push(wordsFor(event));
        else this.forestalled.push({ fault: event.fault, words: wordsFor(event) });
        return;
      case "impossible":
        this.impossible = { at: event.at, reason: event.struck ?? `${wordsFor(event)} found nothing to act on` };
        return;
      case "healed":
        this.#heal(id, event);
    }
  }

  addBlock({ faultId, block }: Extract<Event, { type: "blocked" }>): void {
    const index = this.windows.findLastIndex(({ id }) => id === faultId);
    const window = this.windows[index];
    if (window === undefined) return;
    const { blocks = [] } = window;
    const known = blocks.find(({ holder, from }) => holder === block.holder && from === block.from);
    const waiters = [...new Set([...(known?.waiters ?? []), ...block.waiters])];
    this.windows[index] = { ...window, blocks: [...blocks.filter((one) => one !== known), { ...block, waiters }] };
  }

  /** Forgets the faults that did not fire, because the scenario is about to run again. */
  beginAgain(): void {
    this.#armed.clear();
    this.#missed = [];
    this.forestalled = [];
    this.absent = [];
    this.impossible = undefined;
  }

  /** Descriptions of the faults that missed or are still armed. */
  get missed(): readonly string[] {
    return [...this.#missed, ...this.#armed.values()];
  }

  #heal(id: string, { at: until, struck, connections }: FaultEvent): void {
    const index = this.windows.findLastIndex((window) => window.id === id);
    const window = this.windows[index];
    if (window)
      this.windows[index] = {
        ...window,
        until,
        ...(struck === undefined ? {} : { struck }),
        ...(connections && { connections }),
      };
  }
}

function windowOf(id: string, event: FaultEvent): FaultWindow {
  const { fault, replica, link = null, operation = null, phase = null, at: firedAt, from = firedAt } = event;
  const window = { id, fault, replica, link, operation, phase, from, firedAt, until: Infinity };
  return event.isLastTried ? { ...window, isLastTried: true } : window;
}

function wordsFor(event: FaultEvent): string {
  return event.reason === undefined ? nameOf(event) : `${nameOf(event)}: ${event.reason}`;
}

function nameOf({ fault, label = faultName(fault), operation, phase, state, struck }: FaultEvent): string {
  if (state === "forestalled" && struck !== undefined) return `${label} ${struck}`;
  const where = phase === undefined ? "" : ` at ${phase}`;
  return operation === undefined ? `${label}${where}` : `${label}${where} of ${operation}`;
}
