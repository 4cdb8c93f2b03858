/**
 * Collects the clean sequences of a route that seem to break one of the target file's `rules`. A baseline may end before
 * its jobs do, so each such sequence becomes a trial, with the waits and the second play of a trial.
 */

import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { endingWith } from "../../../model/run/trial-steps.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";

type Origin = Pick<TrialPlan, "story" | "start" | "setup" | "walk">;

interface Suspect {
  readonly sequence: readonly string[];
  readonly story: string | undefined;
  readonly rules: readonly string[];
}

export class CleanBreaches {
  /** The rules that some play could not check, because its checkpoint broke them. */
  readonly unchecked = new Set<string>();
  /** The rules for which a sequence of this route has failed. */
  readonly confirmed = new Set<string>();
  readonly #suspects = new Map<string, Suspect>();
  readonly #tried = new Set<string>();
  readonly #origins = new Map<string | undefined, Origin>();

  /** Remembers how to reach a checkpoint, which a saved failure needs. */
  noteOrigin({ story, start, setup, walk }: Origin): void {
    if (story !== undefined)
      this.#origins.set(story, {
        ...this.#origins.get(story),
        story,
        ...(start && { start }),
        ...(setup && { setup }),
        ...(walk && { walk: { ...walk, members: { ...this.#origins.get(story)?.walk?.members, ...walk.members } } }),
      });
  }

  note(suspect: Suspect): void {
    const { sequence, story, rules } = suspect;
    if (sequence.length > 0 && rules.length > 0) this.#suspects.set(JSON.stringify([sequence, story]), suspect);
  }

  /** Yields a plan for each new sequence that may break a further rule, the shortest first. */
  *plans(excusedFor: (sequence: readonly string[]) => readonly string[]): Generator<TrialPlan> {
    const sorted = [...this.#suspects].sort(([, one], [, other]) => one.sequence.length - other.sequence.length);
    for (const [id, { sequence, story, rules }] of sorted) {
      const told = [...this.confirmed, ...excusedFor(sequence)];
      if (this.#tried.has(id) || rules.every((rule) => told.includes(rule))) continue;
      const plan = sequenceTrial("repeat", sequence, {
        ...this.#origins.get(story),
        expects: [sequence],
        isOfRules: true,
      });
      // The words identify a trial, so they must differ from those of a repeat.
      yield endingWith(plan, ` as a clean sequence${story === undefined ? "" : `, ${story}`}`);
      this.#tried.add(id);
    }
  }
}
