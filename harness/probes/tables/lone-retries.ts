/** The times at which one operation was being retried and no other was in flight. They use the clock of the commits. */
import type { Attempt } from "../../model/target/operation.ts";

interface Period {
  readonly reference: string;
  readonly fromMs: number;
  untilMs: number;
}

export class LoneRetries {
  /** The markers of the attempts in flight, by their ids. */
  readonly #inFlight = new Map<string, string>();
  readonly #sent = new Map<string, number>();
  readonly #periods: Period[] = [];

  /** Call it when an attempt begins, and again when it ends. */
  note({ id, reference }: Pick<Attempt, "id" | "reference">, atMs: number): void {
    if (!this.#inFlight.delete(id)) {
      this.#inFlight.set(id, reference);
      this.#sent.set(reference, (this.#sent.get(reference) ?? 0) + 1);
    }
    const retried = this.#retried();
    const last = this.#periods.at(-1);
    if (last?.untilMs === Infinity) {
      if (last.reference === retried) return;
      last.untilMs = atMs;
    }
    if (retried !== undefined) this.#periods.push({ reference: retried, fromMs: atMs, untilMs: Infinity });
  }

  /** The marker of the operation that was being retried alone. */
  at(ms: number): string | undefined {
    return this.#periods.find(({ fromMs, untilMs }) => fromMs <= ms && ms <= untilMs)?.reference;
  }

  #retried(): string | undefined {
    const [first] = this.#inFlight.values();
    for (const reference of this.#inFlight.values()) if (reference !== first) return undefined;
    return first !== undefined && (this.#sent.get(first) ?? 0) > 1 ? first : undefined;
  }
}
