/** Expands the compact attempt records of a load test into full events. */
import type { Event } from "../model/run/event.ts";
import { GAPS, type PlainEvent, type TemplateEvent } from "../model/run/plain-attempt.ts";
import type { Attempt, Responded } from "../model/target/operation.ts";

const GAP = new RegExp(`[${Object.values(GAPS).join("")}]`, "g");

export class AttemptTemplates {
  readonly #templates = new Map<number, TemplateEvent>();

  add(event: TemplateEvent): void {
    this.#templates.set(event.template, event);
  }

  /** Expands a compact record into its two events. Like the next two methods, it throws if the template is missing. */
  eventsOf(event: PlainEvent): readonly Event[] {
    const attempt = this.attemptOf(event);
    return [
      { type: "invoked", at: event.from, attempt },
      { type: "completed", at: event.at, attemptId: attempt.id, outcome: this.outcomeOf(event) },
    ];
  }

  attemptOf(event: PlainEvent): Attempt {
    return JSON.parse(this.#templateOf(event).attempt.replace(GAP, (gap) => event.names[gap.charCodeAt(0)] ?? ""));
  }

  outcomeOf(event: PlainEvent): Responded {
    const { status, headers = this.#templateOf(event).headers, body } = event;
    return { kind: "responded", status, headers, body };
  }

  #templateOf({ template }: PlainEvent): TemplateEvent {
    const found = this.#templates.get(template);
    if (found === undefined) throw new Error(`the template ${template} of this request is missing`);
    return found;
  }
}
