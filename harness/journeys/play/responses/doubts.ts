/** No restore reaches a mock that the user runs. A play that has met the state which other plays left there proves nothing. */

import type { Doubt } from "../../../model/run/store-state.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

export interface Caller {
  readonly route: string;
  /** The dependencies that it called when it was recorded. */
  readonly dependencies: readonly string[];
}

export class Doubts {
  /** `tested`: the route whose play it was. `blamed`: the route whose call it probably was. */
  readonly #all = new Map<string, Readonly<Record<"text" | "tested" | "blamed", string>>>();

  /** Returns whether the play has any. `members`: its requests. */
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

  /** In sentences. `routes`: all that get a result. A doubt about another route stays with the play that met it. */
  of(route: string, routes: readonly string[]): readonly string[] {
    const own = [...this.#all.values()].filter(
      ({ tested, blamed }) => route === (routes.includes(blamed) ? blamed : tested),
    );
    return [...new Set(own.map(({ text }) => `a trial of ${route} was not judged: ${text}`))];
  }
}
