/**
 * Finds the known name that a mistyped name was most likely meant to be.
 *
 * `didyoumean2` counts two swapped letters as two edits. So it either misses `prot`, or suggests `port` for `host`.
 */

/** A longer text is not a mistyped name, and would be slow to compare. */
const NAME_CHARACTERS_MAX = 500;

/** Returns the most similar known name, or undefined if none is close enough to suggest. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  if (name.length > NAME_CHARACTERS_MAX) return undefined;
  const similar = known
    .map((candidate) => ({ candidate, edits: editsBetween(plain(name), plain(candidate)) }))
    .filter(({ candidate, edits }) => edits <= editsAllowed(name) || startsAlike(name, candidate));
  return similar.sort((one, other) => one.edits - other.edits)[0]?.candidate;
}

/** The end of a message, such as `; did you mean amount?`, or "" if no known name is similar. */
export function suggestion(name: string, known: readonly string[]): string {
  const nearest = nearestName(name, known);
  return nearest === undefined ? "" : `; did you mean ${nearest}?`;
}

/** A last line of a message that suggests names for several mistyped ones, or "" if no known name is similar. */
export function suggestions(names: readonly string[], known: readonly string[]): string {
  const nearest = new Set(names.flatMap((name) => nearestName(name, known) ?? []));
  return nearest.size === 0 ? "" : `\ndid you mean ${[...nearest].join(", ")}?`;
}

/** Ignores case and word separators, which people get wrong most often. */
function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[-_ ]/g, "");
}

function editsAllowed(name: string): number {
  return Math.max(1, Math.floor(name.length / 3));
}

function startsAlike(name: string, candidate: string): boolean {
  return name.length >= 3 && (plain(candidate).startsWith(plain(name)) || plain(name).startsWith(plain(candidate)));
}

/** How many letters must be added, removed, replaced, or swapped with their neighbour (optimal string alignment). */
function editsBetween(one: string, other: string): number {
  const rows: number[][] = [Array.from({ length: other.length + 1 }, (_, column) => column)];
  const at = (row: number, column: number): number => rows[row]?.[column] ?? 0;
  for (let row = 1; row <= one.length; row += 1) {
    const current = [row];
    rows.push(current);
    for (let column = 1; column <= other.length; column += 1) {
      const isEqual = one[row - 1] === other[column - 1];
      const isSwapped =
        row > 1 && column > 1 && one[row - 1] === other[column - 2] && one[row - 2] === other[column - 1];
      current[column] = Math.min(
        at(row - 1, column) + 1,
        at(row, column - 1) + 1,
        at(row - 1, column - 1) + (isEqual ? 0 : 1),
        isSwapped ? at(row - 2, column - 2) + 1 : Infinity,
      );
    }
  }
  return at(one.length, other.length);
}
