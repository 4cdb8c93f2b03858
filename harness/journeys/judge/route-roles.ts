/**
 * Lists what a route's verdict does not cover: tables in which differences are tolerated,
 * and columns that are not compared.
 */
import type { RouteGroup } from "../../model/run/route-group.ts";
import { isNumeric, siteOfDifference } from "../../model/run/state-changes.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { isListedIn } from "./differences.ts";
import { writesOfRepeat, writesOfRequest, writesOnce } from "./right-ends.ts";
import { isColumnRole, isCounted, type Role, roleOf } from "./roles/roles.ts";

export interface NamedRole extends Role {
  /** The name of the table or column that has this role. */
  readonly name: string;
}

/** Lists the logs, caches, and idempotency-key tables that the route writes in its baselines and trials. */
export function rolesIn(group: RouteGroup): readonly NamedRole[] {
  const noted = [...assessmentsOf(group).values()].flatMap(({ differences }) =>
    differences.flatMap(({ level, difference }) => (level === "note" ? difference : [])),
  );
  const all = [...writesOfRequest(group), ...writesOfRepeat(group), ...noted].flatMap((write): NamedRole | [] => {
    const role = isListedIn(group.rules.ignore, write) || isCounted(group, write) ? undefined : roleOf(group, write);
    if (role === undefined) return [];
    return { ...role, name: isColumnRole(group, write, role) ? siteOfDifference(write) : write.change.place };
  });
  return [...new Map(all.map((one) => [one.name, one])).values()];
}

export interface Masked {
  /** The column that is not compared, as `table.column`. */
  readonly name: string;
  /** Whether the request changes an existing number or timestamp here, so that ignoring the column could hide a duplicate. */
  readonly isMoved: boolean;
}

/** Lists the columns that the route writes, but that are not compared because they differ between identical baseline runs. */
export function maskedIn(group: RouteGroup): readonly Masked[] {
  const { varying } = group.facts;
  const all = writesOnce(group).flatMap(({ place, cells, was = {} }) =>
    Object.keys(cells).flatMap((column): Masked | [] => {
      const name = `${place}.${column}`;
      const isMoved = isNumeric(was[column]) || (varying[name] === "time" && column in was);
      return name in varying ? { name, isMoved } : [];
    }),
  );
  return [...new Map(all.map((one) => [one.name, one])).values()];
}
