/** Finds the few parts of a request that matter, by changing them in groups. */

/** What a changed request does after the recorded one. `invalid`: the service refuses it even alone. */
export type Reaction = "runs" | "same" | "invalid";

export interface Bisection<Part> {
  /** The parts whose change makes the request run again. */
  readonly found: readonly Part[];
  /** The parts without another valid value, and those for which no try was left. */
  readonly unknown: readonly Part[];
}

/** Halves each group that runs or is invalid. One part among n costs about 2·log₂(n) tries, and never more than `triesMax`. */
export async function bisect<Part>(
  groups: readonly (readonly Part[])[],
  reactionTo: (changed: readonly Part[]) => Promise<Reaction>,
  triesMax: number,
): Promise<Bisection<Part>> {
  const found: Part[] = [];
  const unknown: Part[] = [];
  let tries = 0;
  const search = async (group: readonly Part[]): Promise<void> => {
    if (group.length === 0) return;
    tries += 1;
    if (tries > triesMax) return void unknown.push(...group);
    const reaction = await reactionTo(group);
    if (reaction === "same") return;
    if (group.length === 1) return void (reaction === "runs" ? found : unknown).push(...group);
    const explained = found.length + unknown.length;
    const middle = Math.ceil(group.length / 2);
    await search(group.slice(0, middle));
    await search(group.slice(middle));
    // Each half has a part that alone marks a duplicate, such as a unique name and a unique address.
    if (reaction === "runs" && found.length + unknown.length === explained)
      (group.length === 2 ? found : unknown).push(...group);
  };
  for (const group of groups) await search(group);
  return { found, unknown };
}
