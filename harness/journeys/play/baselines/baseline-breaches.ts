/**
 * Collects the clean sequences of a route that seem to break one of the target file's `rules`. A baseline may end before
 * its jobs do, so each such sequence becomes a trial, with the waits and the second play of a trial.
 */

import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { endingWith, membersIn } from "../../../model/run/trial-steps.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import type { Play, PlaySetting } from "../play.ts";
import type { Checkpoint } from "../state/checkpoint.ts";
import { PlayRules } from "../state/play-rules.ts";

type Origin = Pick<TrialPlan, "story" | "start" | "setup" | "walk">;

interface Suspect {
  readonly sequence: readonly string[];
  readonly story: string | undefined;
  readonly rules: readonly string[];
}

export class BaselineBreaches {
  /** The rules that some play could not check, because its checkpoint broke them. */
  readonly unchecked = new Set<string>();
  /** The rules for which a sequence of this route has failed. */
  readonly confirmed = new Set<string>();
  readonly #suspects = new Map<string, Suspect>();
  readonly #tried = new Set<string>();
  readonly #origins = new Map<string | undefined, Origin>();
  readonly #setting: PlaySetting;

  constructor(setting: PlaySetting) {
    this.#setting = setting;
  }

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

  /** The `rules` that one of these requests is known to break by itself. */
  brokenBy(members: readonly string[]): readonly string[] {
    const { target, requests } = this.#setting;
    return members.flatMap((name) => target.noise.brokenRules.get(requests.get(name)?.route ?? "") ?? []);
  }

  /** Whether the plan only checks the `rules` after the recorded request. */
  isPlainCheck({ isOfRules, story, steps }: TrialPlan): boolean {
    return isOfRules === true && story === undefined && String(steps.flatMap(membersIn)) === this.#setting.name;
  }

  async rulesFor(plan: TrialPlan, base: Checkpoint): Promise<PlayRules | undefined> {
    // Skip the rules if the trial drops a webhook, because the request's work is then unfinished.
    const rules = plan.bound?.kind === "lostWebhook" ? undefined : await PlayRules.from(this.#setting.service, base);
    if (rules === undefined) return undefined;
    this.noteOrigin(plan);
    for (const rule of rules.brokenAtStart) this.unchecked.add(rule);
    if (!this.isPlainCheck(plan)) rules.excuse(this.brokenBy(plan.steps.flatMap(membersIn)));
    return rules;
  }

  /** Records the `rules` that a baseline had broken when its state was last read. */
  note(play: Play): void {
    const { main } = this.#setting.requests;
    if (play.rules === undefined) return;
    const { sent, story } = play.record();
    // The trial of the plain repeat sends this sequence anyway.
    if (main.onceBy && story === undefined && String(sent) === String([main.name, main.name])) return;
    const rules = play.rules.broken.map(({ rule }) => rule);
    if (sent.length > 0 && rules.length > 0)
      this.#suspects.set(JSON.stringify([sent, story]), { sequence: sent, story, rules });
  }

  /** Yields a plan for each new sequence that may break a further rule, the shortest first. */
  *plans(): Generator<TrialPlan> {
    const sorted = [...this.#suspects].sort(([, one], [, other]) => one.sequence.length - other.sequence.length);
    for (const [id, { sequence, story, rules }] of sorted) {
      const told = [...this.confirmed, ...this.brokenBy(sequence)];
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
