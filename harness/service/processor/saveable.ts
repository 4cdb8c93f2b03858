/** The part of a mock that a checkpoint saves. Its state is data, so the same mock of another environment can take it. */
export interface Saveable<State = unknown> {
  save(): State;
  /** Takes a state any number of times, and never changes it. */
  restore(state: State): void;
}

/** Saves and restores several parts as one. */
export function savedTogether(parts: readonly (Saveable | undefined)[]): Saveable<readonly unknown[]> {
  return {
    save: () => parts.map((part) => part?.save()),
    restore(states) {
      for (const [at, part] of parts.entries()) part?.restore(states[at]);
    },
  };
}
