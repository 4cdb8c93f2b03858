/** Says where the watched tables can hide a duplicate, although the operation has an effect that counts. */
import type { Footprint, Part } from "./roles.ts";

export function weakCountNotes(footprints: Iterable<Footprint>): readonly string[] {
  const all = [...footprints];
  const sums = all.flatMap(({ parts }) => {
    const effects = parts.filter(({ role }) => role === "effect" || role === "query");
    return effects.every(({ kind, traits }) => kind === "sum" && traits.has("untied")) ? effects : [];
  });
  const expiring = all.flatMap(({ parts }) => parts.filter(mayBeExpiringEffect));
  return [
    ...noteOn(sums, "a doubled and a lost write can cancel out in a sum whose changes name no operation"),
    ...noteOn(expiring, "a key that expires is no effect, unless `tables.count` lists it"),
  ];
}

/** Whether each operation stores its own values once, as a reservation does. A lock is deleted, and a rate limit counts retries. */
function mayBeExpiringEffect({ role, isTemporary, isTransient, isOptional, isPerAttempt, traits }: Part): boolean {
  const isOfOperation = traits.has("named") && !traits.has("key") && !isOptional && !isPerAttempt;
  return role === "log" && isTemporary && !isTransient && isOfOperation;
}

function noteOn(parts: readonly Part[], text: string): readonly string[] {
  return parts.length === 0 ? [] : [`${text}: ${[...new Set(parts.map(({ name }) => name))].join(", ")}`];
}
