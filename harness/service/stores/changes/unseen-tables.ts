/** Notices that a table has changed although its change log cannot show it. A digest of its rows tells that much. */

/** Returns a text that changes with the rows of a table. */
type Digest = () => Promise<string>;

/** Takes the first digests. Resolves to a function that lists the tables whose digest differs from that one. */
export async function watchUnseen(
  tables: readonly (readonly [name: string, digest: Digest])[],
): Promise<() => Promise<readonly string[]>> {
  const digests = async (): Promise<readonly (string | null)[]> => {
    const all = [];
    // A table that cannot be read may have changed, so its error counts as a change.
    for (const [, digest] of tables) all.push(await digest().catch(() => null));
    return all;
  };
  const first = await digests();
  return async () => {
    const now = await digests();
    return tables.flatMap(([name], index) => (now[index] === null || now[index] !== first[index] ? name : []));
  };
}
