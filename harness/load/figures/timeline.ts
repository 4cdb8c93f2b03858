/**
 * The tallies of a load over time. When there are too many, neighbouring ones merge, so memory stays bounded in a soak
 * test.
 */
import type { LoadPoint } from "../report/load-report.ts";
import { Tally } from "./tally.ts";

const POINTS_MAX = 512;
const DIGITS = 2;

export class Timeline {
  #intervalMs = 1_000;
  #points: Tally[] = [];

  /** The tally for the moment `ms` after the start of the load. */
  at(ms: number): Tally {
    while (ms >= POINTS_MAX * this.#intervalMs) this.#halve();
    const index = Math.max(0, Math.floor(ms / this.#intervalMs));
    for (;;) {
      const point = this.#points[index];
      if (point !== undefined) return point;
      this.#points.push(new Tally(DIGITS));
    }
  }

  /** `violations`: pairs of a time and a count. */
  points(durationMs: number, violations: Iterable<readonly [ms: number, count: number]>): LoadPoint[] {
    this.at(durationMs);
    const intervalMs = this.#intervalMs;
    // Drops a very short last point, whose rate would be misleading.
    const length = Math.max(1, Math.round(durationMs / intervalMs));
    const points = this.#points.slice(0, length).map((tally, index) => {
      const atMs = index * intervalMs;
      const spanMs = Math.min(intervalMs, durationMs - atMs);
      return { ...tally.figures(atMs, spanMs), violations: 0 };
    });
    for (const [ms, count] of violations) {
      const point = points[Math.min(length - 1, Math.max(0, Math.floor(ms / intervalMs)))];
      if (point !== undefined) point.violations += count;
    }
    return points;
  }

  #halve(): void {
    const merged: Tally[] = [];
    for (const [index, point] of this.#points.entries()) {
      if (index % 2 === 0) merged.push(point);
      else merged.at(-1)?.add(point);
    }
    this.#points = merged;
    this.#intervalMs *= 2;
  }
}

/** The timelines of several shards as one. */
export function mergedPoints(timelines: readonly (readonly LoadPoint[])[]): LoadPoint[] {
  const all = timelines.flat();
  const timeline = new Timeline();
  const durationMs = Math.max(0, ...all.map(({ atMs, durationMs }) => atMs + durationMs));
  timeline.at(durationMs);
  for (const point of all) timeline.at(point.atMs).add(Tally.of([point], DIGITS));
  return timeline.points(
    durationMs,
    all.map(({ atMs, violations }) => [atMs, violations]),
  );
}
