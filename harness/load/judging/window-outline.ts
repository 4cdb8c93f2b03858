/** Reads only enough of a window to see which operations are plain. It does not rebuild their requests. */
import { parseJson } from "../../core/json.ts";
import { AttemptTemplates } from "../../history/attempt-templates.ts";
import { linesOf, textOf } from "../../history/lines.ts";
import { type Event, type GroundTruthReading, HISTORY_FORMAT, type RunFacts } from "../../model/run/event.ts";
import type { PlainEvent } from "../../model/run/plain-attempt.ts";
import type { Attempt, Micros, Outcome } from "../../model/target/operation.ts";

export interface OutlinedOperation {
  readonly reference: string;
  readonly endpoint: string;
  readonly key: string | null;
  /** When the operation's first request was sent. */
  from: Micros;
  /** The outcome of each attempt of the operation. */
  readonly outcomes: Outcome[];
}

export interface WindowOutline {
  readonly run: RunFacts;
  readonly reading: GroundTruthReading;
  readonly operations: readonly OutlinedOperation[];
  /** All events in order. `owner` is null for an event about the whole window. */
  readonly events: readonly { readonly event: Event; readonly owner: OutlinedOperation | null }[];
}

/**
 * Returns null if the window has anything besides finished requests and a reading: a fault, a job, a retry after the
 * load, or a damaged line. It also returns null for another format, which only `readHistory` can upgrade.
 */
export function outlineOf(path: string): WindowOutline | null {
  const outline = new OutlineBuilder();
  for (const line of linesOf(path)) {
    const event = parseJson(textOf(line)) as Event | null | undefined;
    if (!event || (event.type === "run" && event.format !== HISTORY_FORMAT) || !outline.add(event)) return null;
  }
  return outline.build();
}

class OutlineBuilder {
  #run: RunFacts | null = null;
  #reading: GroundTruthReading | null = null;
  readonly #templates = new AttemptTemplates();
  /** The first attempt of each template, or null if it has none yet. */
  readonly #firsts = new Map<number, Attempt | null>();
  readonly #operations = new Map<string, OutlinedOperation>();
  /** The operations with an open attempt, by attempt id. */
  readonly #inFlight = new Map<string, OutlinedOperation>();
  readonly #events: WindowOutline["events"][number][] = [];

  /** Returns false if a window with this event cannot be outlined. */
  add(event: Event): boolean {
    const owner = this.#ownerOf(event);
    if (owner !== undefined) this.#events.push({ event, owner });
    return owner !== undefined;
  }

  build(): WindowOutline | null {
    if (this.#run === null || this.#reading === null || this.#inFlight.size > 0) return null;
    return { run: this.#run, reading: this.#reading, operations: [...this.#operations.values()], events: this.#events };
  }

  #ownerOf(event: Event): OutlinedOperation | null | undefined {
    switch (event.type) {
      case "plain":
        return this.#addPlain(event);
      case "invoked": {
        const owner = this.#begin(event.attempt, event.attempt, event.at);
        if (owner !== undefined) this.#inFlight.set(event.attempt.id, owner);
        return owner;
      }
      case "completed": {
        const owner = this.#inFlight.get(event.attemptId);
        this.#inFlight.delete(event.attemptId);
        owner?.outcomes.push(event.outcome);
        return owner;
      }
      case "template":
        this.#templates.add(event);
        this.#firsts.set(event.template, null);
        return null;
      case "run":
        this.#run = event.run;
        return null;
      case "observed":
        this.#reading = event.books;
        return event.scenario === null ? null : undefined;
      default:
        return event.type === "scenario" || event.type === "ended" ? null : undefined;
    }
  }

  #addPlain(event: PlainEvent): OutlinedOperation | undefined {
    let first = this.#firsts.get(event.template);
    if (first === undefined) return undefined;
    if (first === null) {
      first = this.#templates.attemptOf(event);
      this.#firsts.set(event.template, first);
    }
    const [, operation, reference, key] = event.names;
    const owner = this.#begin(first, { operation, reference, key: first.key && key }, event.from);
    owner?.outcomes.push(this.#templates.outcomeOf(event));
    return owner;
  }

  #begin(
    { endpoint, payload, persistent }: Attempt,
    { operation, reference, key }: Pick<Attempt, "operation" | "reference" | "key">,
    at: Micros,
  ): OutlinedOperation | undefined {
    if (persistent) return undefined;
    const known = this.#operations.get(operation);
    if (known !== undefined) {
      known.from = Math.min(known.from, at);
      return known;
    }
    if (payload.kind !== "original") return undefined;
    const begun = { reference, endpoint, key, from: at, outcomes: [] };
    this.#operations.set(operation, begun);
    return begun;
  }
}
