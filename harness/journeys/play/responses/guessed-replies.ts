/** Tracks the calls to which a mock could only guess the response. A trial with such a call cannot be judged. */
import { type Route, responseLine, routeAt, routeLine, siteOf } from "../../../model/run/outbound.ts";
import type { GuessedReply } from "../../../model/run/store-state.ts";
import type { FixedResponse } from "../../../model/target/target-dependencies.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

export type Guess = GuessedReply & Route;

export class GuessedReplies {
  /** For each lookup route: `learned` has a response that the service understood, and `proposed` has an unproven best guess. */
  readonly learned = new Map<string, FixedResponse>();
  readonly proposed = new Map<string, FixedResponse>();
  /** The guessed responses with which the user's test passed, and which are therefore trusted. */
  readonly #recorded = new Set<string>();
  readonly #tries = new Set<string>();

  noteRecorded(checkpoint: Checkpoint): void {
    for (const { guesses = [] } of checkpoint.states) for (const one of guesses) this.#recorded.add(situationOf(one));
  }

  /** The responses that were guessed between two checkpoints, except those that the user's test also got. */
  between(base: Checkpoint, end: Checkpoint): readonly Guess[] {
    return guessesBetween(base, end).filter(
      (one) => one.parameter !== undefined || !this.#recorded.has(situationOf(one)),
    );
  }

  /** Returns true only once for each request and lookup, so that the search for a response is not repeated. */
  isFirstTry(guess: Guess, request: string): boolean {
    const { size } = this.#tries;
    return this.#tries.add(`${request} ${siteOf(guess)}`).size > size;
  }

  /** The line to add to the target file in order to define the mock's response to this call. */
  lineFor(guess: Guess): string {
    const response = this.proposed.get(siteOf(guess));
    return response && !guess.parameter ? responseLine(guess, response) : routeLine(guess);
  }

  get notes(): readonly string[] {
    return [...this.learned].map(
      ([site, response]) =>
        `an experiment found the response to ${site}. To keep it, add \`${responseLine(routeAt(site), response)}\``,
    );
  }
}

export function guessesBetween(base: Checkpoint, end: Checkpoint): readonly Guess[] {
  return end.states.flatMap(({ guesses = [] }, at) => guesses.slice(base.states[at]?.guesses?.length));
}

function situationOf(guess: Guess): string {
  return `${siteOf(guess)} ${guess.found}`;
}
