/**
 * A request that takes the next free row with `skip locked` passes over a row that a paused request has locked. If that
 * request then rolls back, the trial has used another row than its baseline. Any free row is right.
 */
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { Changes, Varying } from "../../model/run/state-changes.ts";

interface Compared {
  readonly changes: Changes;
  /** The columns that hold copies of the other rows' values. */
  readonly copies: Varying;
}

/** Names the trial's rows as the baseline does, if both have taken equally many. A fault locks no row for another request. */
export function withRowsOfBaseline({ facts }: RouteGroup, trial: RouteTrial, clean: RouteTrial): Compared {
  const pools = trial.fault === undefined ? Object.entries(facts.evidence.rowPools ?? {}) : [];
  let compared: Compared = { changes: trial.end.changes, copies: {} };
  for (const [place, sites] of pools) {
    const [actual, expected] = [rowsIn(trial, place), rowsIn(clean, place)];
    const extra = actual.filter((row) => !expected.includes(row));
    const missing = expected.filter((row) => !actual.includes(row));
    if (extra.length === 0 || extra.length !== missing.length) continue;
    compared = {
      changes: compared.changes.map((one) => {
        const row = one.place === place ? missing[extra.indexOf(one.row ?? "")] : undefined;
        return row === undefined ? one : { ...one, row };
      }),
      copies: { ...compared.copies, ...Object.fromEntries(sites.map((site) => [site, "value"] as const)) },
    };
  }
  return compared;
}

function rowsIn({ end }: RouteTrial, place: string): readonly string[] {
  return end.changes.flatMap((one) => (one.place === place ? (one.row ?? []) : []));
}
