/** What a route's verdict leaves out: the places in which a difference is only a note, and those that are not compared. */
import type { RouteGroup } from "../../model/run/route-group.ts";
import { isNumeric, siteOfDifference } from "../../model/run/state-changes.ts";
import { isListedIn } from "./differences.ts";
import { writesOfRepeat, writesOfRequest, writesOnce } from "./right-ends.ts";
import { isColumnRole, isCounted, type Role, roleOf } from "./roles/roles.ts";
import { assessmentsOf } from "./route-tallies.ts";

export interface NamedRole extends Role {
  /** A table or a column. */
  readonly name: string;
}

/** Of all that its clean plays write, and that its trials have shown. */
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
  /** A column. */
  readonly name: string;
  /** The request adds to this number, so a duplicate could hide there. */
  readonly isMoved: boolean;
}

/** The columns of its own writes on which its clean plays disagree. */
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
