/** Builds `RelatedGroup` fixtures for tests. Each trial is described by the messages sent and the resulting values. */
import type { Event } from "../../model/run/event.ts";
import type { RelatedGroup, RelatedTrial, TrialKind } from "../../model/run/related.ts";
import { HistorySketch, SCENARIO } from "./history-builder.ts";

/** `members` has the names of the sent messages, separated by spaces. */
export type TrialSketch = readonly [
  kind: TrialKind,
  members: string,
  values: RelatedTrial["values"],
  more?: Partial<RelatedTrial>,
];

export function groupOf(
  facts: Pick<RelatedGroup, "kind" | "measures"> & Partial<RelatedGroup>,
  trials: readonly TrialSketch[],
): RelatedGroup {
  return {
    name: "group",
    members: ["a", "b"],
    rules: { count: [], ignore: [], queried: [], records: [] },
    tables: ["some"],
    dependencies: [],
    queries: [],
    ignoredFields: null,
    omitted: [],
    obstacles: [],
    isQuiet: true,
    ...facts,
    trials: trials.map(([kind, words, values, more], index) => ({
      reference: `object-${index}`,
      kind,
      sent: words.split(" ").filter(Boolean),
      words,
      values,
      refused: {},
      isUnfinished: false,
      ...more,
    })),
  };
}

/** Returns the events of a run that tests only this group. */
export function eventsOfGroup(group: RelatedGroup): readonly Event[] {
  const sketch = new HistorySketch().withoutGroundTruth();
  for (const { reference } of group.trials) sketch.attempt({ operation: reference, key: null }, 0, 20);
  return sketch
    .events()
    .map(
      (event): Event =>
        event.type === "run" ? { ...event, run: { ...event.run, isRelated: true, groupKinds: [group.kind] } } : event,
    )
    .toSpliced(-2, 0, { type: "related", at: 30_000, scenario: SCENARIO, group });
}
