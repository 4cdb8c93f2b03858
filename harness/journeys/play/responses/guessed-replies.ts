/** The calls to which a mock could only guess the response. A play that has met such a guess proves nothing. */
import { type Route, responseLine, routeAt, routeLine, siteOf } from "../../../model/run/outbound.ts";
import type { GuessedReply } from "../../../model/run/store-state.ts";
import type { FixedResponse } from "../../../model/target/target-dependencies.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

export type Guess = GuessedReply & Route;

export class GuessedReplies {
  /** By site: the responses that the service has understood, and the best guesses for the other lookups. */
  readonly learned = new Map<string, FixedResponse>();
  readonly proposed = new Map<string, FixedResponse>();
  /** The test has passed with these. */
  readonly #recorded = new Set<string>();
  readonly #tries = new Set<string>();

  noteRecorded(checkpoint: Checkpoint): void {
    for (const { guesses = [] } of checkpoint.states) for (const one of guesses) this.#recorded.add(situationOf(one));
  }

  /** Those of one play that the test has not met. */
  between(base: Checkpoint, end: Checkpoint): readonly Guess[] {
    return guessesBetween(base, end).filter((one) => !this.#recorded.has(situationOf(one)));
  }

  /** Each request gets one experiment for a lookup. */
  isFirstTry(guess: Guess, request: string): boolean {
    const { size } = this.#tries;
    return this.#tries.add(`${request} ${siteOf(guess)}`).size > size;
  }

  /** The line that describes the call in the target file. */
  lineFor(guess: Route): string {
    const response = this.proposed.get(siteOf(guess));
    return response ? responseLine(guess, response) : routeLine(guess);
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
