/**
 * The windows (parts of a load's history) that the judge still checks, and the findings of those that it has retired.
 */
import { type Findings, NO_FINDINGS, together } from "./findings.ts";
import type { JudgedWindow } from "./judged-window.ts";

const MIB = 1024 * 1024;
/** The latest windows stay on disk up to this size, even if they passed. */
const KEPT_BYTES = 64 * MIB;
/** The load ends when failed windows, or unjudged windows, take more disk space than these limits. */
const EVIDENCE_BYTES_MAX = 256 * MIB;
const UNJUDGED_BYTES_MAX = 2_048 * MIB;

export class KeptWindows {
  readonly #keepsAll: boolean;
  /** The windows whose verdict can still change, in the order in which they were closed. */
  readonly #live = new Map<number, JudgedWindow>();
  /** The windows that stay on disk because they did not pass. */
  readonly #evidence: JudgedWindow[] = [];
  /** The windows that passed, but had harm that the target file documents. */
  readonly #limited = new Set<number>();
  /** The findings of the windows that passed and are retired. */
  #settled = NO_FINDINGS;

  constructor(keepsAll: boolean) {
    this.#keepsAll = keepsAll;
  }

  add(window: JudgedWindow): void {
    this.#live.set(window.number, window);
  }

  get live(): readonly JudgedWindow[] {
    return [...this.#live.values()];
  }

  get findings(): Findings {
    const verdicts = [...this.#evidence, ...this.#live.values()].flatMap(({ verdict }) => verdict ?? []);
    return verdicts.reduce<Findings>(together, this.#settled);
  }

  get hasRetired(): boolean {
    return this.#settled.operations > 0;
  }

  /** Whether the window passed, and its effects are no longer read separately. */
  isRetired(window: number): boolean {
    return !this.#live.has(window) && !this.#limited.has(window);
  }

  /** Describes which disk limit is exceeded, or returns null. */
  get excess(): string | null {
    if (this.#keepsAll) return null;
    if (bytesOf(this.#evidence) > EVIDENCE_BYTES_MAX)
      return `the histories that did not pass fill ${EVIDENCE_BYTES_MAX / MIB} MiB`;
    if (bytesOf(this.live.filter(({ verdict }) => verdict === null)) <= UNJUDGED_BYTES_MAX) return null;
    return `${UNJUDGED_BYTES_MAX / MIB} MiB of recorded requests are still not checked`;
  }

  /** The oldest windows, which exceed the disk budget. */
  get beyondBudget(): readonly JudgedWindow[] {
    let bytes = bytesOf(this.live);
    return this.live.filter((window) => {
      const isBeyond = bytes > KEPT_BYTES;
      bytes -= window.bytes;
      return isBeyond;
    });
  }

  /** Lets failed windows be judged again, because a missing effect may have arrived since. */
  reopenEvidence(): void {
    for (const window of this.#evidence.splice(0)) this.add(window);
  }

  async retire(windows: readonly JudgedWindow[]): Promise<void> {
    for (const window of windows) {
      if (window.verdict === null) continue;
      this.#live.delete(window.number);
      if (!window.isClean) {
        this.#evidence.push(window);
        continue;
      }
      this.#settled = together(this.#settled, window.verdict);
      if (window.verdict.limited > 0) this.#limited.add(window.number);
      if (!this.#keepsAll) await window.remove();
    }
  }
}

function bytesOf(windows: readonly JudgedWindow[]): number {
  return windows.reduce((sum, { bytes }) => sum + bytes, 0);
}
