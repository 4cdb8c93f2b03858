/**
 * Tracks the trials that cannot be judged because a mock that the user runs,
 * which cannot be restored, kept state from earlier trials.
 */

import type { Doubt } from "../../../model/run/store-state.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

export interface Caller {
  readonly route: string;
  /** The dependencies that the request called during the recording. */
  readonly dependencies: readonly string[];
}

export class Doubts {
  /** Each suspicious mock response, with the route under test (`tested`) and the route that probably made the call (`blamed`). */
  readonly #all = new Map<string, Readonly<Record<"text" | "tested" | "blamed", string>>>();

  /**
   * Records the suspicious mock responses between two checkpoints, and returns whether there were any.
   * `members` are the trial's requests.
   */
  note(base: Checkpoint, end: Checkpoint, main: Caller, members: readonly Caller[]): boolean {
    const newDoubts = end.states.flatMap(({ doubts = [] }, at): readonly Doubt[] =>
      doubts.slice(base.states[at]?.doubts?.length),
    );
    for (const { dependency, text } of newDoubts) {
      const { route } = [main, ...members].find(({ dependencies }) => dependencies.includes(dependency)) ?? main;
      const one = { text, tested: main.route, blamed: route };
      this.#all.set(JSON.stringify(one), one);
    }
    return newDoubts.length > 0;
  }

  /**
   * The messages about unjudged trials of `route`.
   * If the calling route is not among the reported `routes`, the route under test gets the message.
   */
  of(route: string, routes: readonly string[]): readonly string[] {
    const own = [...this.#all.values()].filter(
      ({ tested, blamed }) => route === (routes.includes(blamed) ? blamed : tested),
    );
    return [...new Set(own.map(({ text }) => `a trial of ${route} was not judged: ${text}`))];
  }
}
