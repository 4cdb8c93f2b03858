/** Says where a route keeps its ticks although only a sample of its trials ran. */
import { batchOf } from "../../model/run/batch.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";

/** By the id of the rule that spares the other trials. */
const SAMPLES: Readonly<Record<string, string>> = {
  "middle-of-loop": "the middle turns of a long loop got no pauses or faults",
  "inner-item": "the middle items of a long list were not changed under a used key",
};

export function samplingNotes({ facts, trials }: RouteGroup): readonly string[] {
  const rules = new Set(facts.gaps.flatMap(({ rule }) => rule ?? []));
  return [
    ...[...rules].flatMap((rule) => SAMPLES[rule] ?? []),
    ...(trials.some(batchOf) ? ["batches that share an item were sent in turn, and never at once"] : []),
  ].map((text) => `${facts.route}: ${text}`);
}
