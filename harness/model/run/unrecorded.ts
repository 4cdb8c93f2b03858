/** The facts that a history may lack about a route. Their fields are then empty, and an empty field proves nothing. */

/**
 * - `roles`: the `evidence` on what each table is for. Only names show that then.
 * - `messages`: which calls are messages.
 * - `final-retries`: the retry at the end of each trial with a fault. It was sent.
 * - `response-order`: the `results` of the route, and which responses each request followed.
 * - `early-ends`: whether a trial looked wrong only because it ended too early.
 * - `rivals`: whether a race can affect the request (`mayRace`).
 */
export type UnrecordedFact = "roles" | "messages" | "final-retries" | "response-order" | "early-ends" | "rivals";

export function isRecorded(facts: { readonly notRecorded?: readonly UnrecordedFact[] }, fact: UnrecordedFact): boolean {
  return !facts.notRecorded?.includes(fact);
}
