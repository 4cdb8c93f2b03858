/**
 * Measures the duration of each phase of a run, for `--verbose`. The time of other environments that run in parallel is
 * not added.
 */

export class PhaseTimes {
  readonly #spentMs = new Map<string, number>();
  /** The first phase begins with the process. */
  #current = { title: "start", from: 0 };

  begin(title: string, at = performance.now()): void {
    const { title: last, from } = this.#current;
    this.#spentMs.set(last, (this.#spentMs.get(last) ?? 0) + at - from);
    this.#current = { title, from: at };
  }

  /** A line for each phase so far, in the order in which they began. */
  text(at = performance.now()): string {
    this.begin(this.#current.title, at);
    const lines = [...this.#spentMs].map(
      ([title, ms]) =>
        `${(ms / 1000).toFixed(1).padStart(7)} s ${((100 * ms) / at).toFixed(0).padStart(3)} %  ${title}\n`,
    );
    return `the time of each phase:\n${lines.join("")}`;
  }
}
