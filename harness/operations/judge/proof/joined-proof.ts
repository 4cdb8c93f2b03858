/** Merges the self-checks of shards. Each place gets the weakest result among the shards that tried it. */
import { grouped } from "../../../core/grouped.ts";
import type { ControlResult, PlaceProof } from "../../../model/run/proof.ts";

const WEAKEST_FIRST = ["passes", "excused", "asks", "fails"] as const;

export function joinedProof(rows: readonly PlaceProof[]): PlaceProof[] {
  const places = grouped(rows, ({ operation, name, amount }) => JSON.stringify([operation, name, amount]));
  return [...places.values()].map((same) => {
    const weakest = (control: "second" | "missing"): ControlResult =>
      WEAKEST_FIRST.find((result) => same.some((row) => row[control] === result)) ?? "untried";
    const row = same.find(({ excuse }) => excuse !== undefined) ?? same[0];
    return { ...row, second: weakest("second"), missing: weakest("missing") };
  });
}
