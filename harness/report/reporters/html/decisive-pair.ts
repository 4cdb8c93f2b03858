/** Finds the two statements that cause the race: one request read a row before the other request wrote it. */
import type { Story, StoryStep } from "../../story.ts";
import { deedOf } from "./statement.ts";
import { letterOf } from "./words.ts";

export interface DecisivePair {
  readonly read: StoryStep;
  readonly write: StoryStep;
  /** Why their order matters. */
  readonly reason: string;
}

/** Null: the statements do not show it. */
export function decisivePairOf({ steps, requests }: Story): DecisivePair | null {
  const found = steps.flatMap((read, index) => {
    const { kind, table } = deedOf(read);
    if (kind !== "read" || table === null) return [];
    const write = steps.slice(index + 1).find((step) => {
      const deed = deedOf(step);
      return step.request !== read.request && deed.kind === "write" && deed.table === table;
    });
    // The request that read must write afterwards. Otherwise its read had no consequence.
    const wrote = steps.findLastIndex((step) => step.request === read.request && deedOf(step).kind === "write");
    return write === undefined || wrote < steps.indexOf(write) ? [] : [{ read, write }];
  });
  const pair = found.find(({ read }) => / 0$/.test(read.result)) ?? found[0];
  if (pair === undefined) return null;
  const letter = ({ request }: StoryStep): string => letterOf(requests.findIndex(({ id }) => id === request));
  return {
    read: pair.read,
    write: pair.write,
    reason: `${letter(pair.read)} read before ${letter(pair.write)} had written`,
  };
}
