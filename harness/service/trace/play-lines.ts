/**
 * Turns on the line hook for single runs of a trial ("plays"), and stores its records. The hook runs inside the service
 * and reports the source line of each statement.
 */

import type { LineHook } from "../hooks/line-hook.ts";
import type { LineNote } from "../hooks/line-notes.ts";
import type { RunContext } from "../run-context.ts";
import type { NotedSent } from "./noted-texts.ts";
import { textsOf } from "./searched-lines.ts";
import { SentLines } from "./sent-lines.ts";

/** The two clocks are compared several times, because a pause between their readings distorts one comparison. */
const CLOCK_READINGS = 5;

/** The `PlayLines` instance of each environment. */
const all = new WeakMap<RunContext["state"], PlayLines>();

export class PlayLines {
  readonly #hook: LineHook;
  readonly #lines: SentLines;
  /** Add this to a note's time to get the run's time. */
  readonly #offsetMicros: number;
  /** The notes of each play, by its marker. */
  readonly #notes = new Map<string, LineNote[]>();
  #current: LineNote[] | undefined;

  /** Returns undefined if no process of the service has loaded the hook. */
  static of(service: RunContext): PlayLines | undefined {
    const { lineHook } = service.running;
    if (!all.has(service.state) && lineHook?.isLoaded) all.set(service.state, new PlayLines(service, lineHook));
    return all.get(service.state);
  }

  private constructor({ now, secrets, target }: RunContext, hook: LineHook) {
    this.#hook = hook;
    this.#lines = new SentLines(hook.root, secrets, () => textsOf(target));
    const offsets = Array.from({ length: CLOCK_READINGS }, () => now() - Number(process.hrtime.bigint() / 1000n));
    this.#offsetMicros = Math.max(...offsets);
  }

  /** Records source lines for the trial with this marker, until the result is disposed. */
  during(marker: string): Disposable {
    const notes: LineNote[] = [];
    this.#notes.set(marker, notes);
    this.#current = notes;
    this.#hook.switchOn();
    return {
      [Symbol.dispose]: () => {
        this.#collect();
        this.#current = undefined;
        this.#hook.switchOff();
        // Read the notes even if they are not needed, because more statements make wrapper functions easier to detect.
        this.#lines.read(notes);
      },
    };
  }

  /** What the service has sent so far in this play, with times on the run's clock. */
  sentIn(marker: string): readonly NotedSent[] {
    this.#collect();
    return this.#lines.read(this.#notes.get(marker) ?? []);
  }

  #collect(): void {
    for (const note of this.#current ? this.#hook.newNotes() : []) {
      const at = note.at + this.#offsetMicros;
      this.#current?.push({
        ...note,
        at,
        ...(note.kind === "sqlite" && { endedAt: note.endedAt + this.#offsetMicros }),
      });
    }
  }
}
