/**
 * A recorded path may have a different prefix than the service's route. For example, a gateway removes `/api`, or the
 * `{{baseUrl}}` of a missing environment held `/api/v1`.
 */

import { pathOf } from "../../../http/actions/request/routes.ts";
import { ranked } from "../../../http/samples/sample.ts";

export interface Base {
  readonly recorded: string;
  readonly own: string;
}

export const SAME_BASE: Base = { recorded: "", own: "" };
const BASES_MAX = 3;

/**
 * The prefix changes that would turn this path into one of the routes. They are returned even if a route equals the
 * path, because that route may lack its prefix.
 */
export function basesFor(path: string, routes: readonly string[]): readonly Base[] {
  const plain = pathOf({ path });
  const steps = plain.split("/").slice(1);
  const bases = [...new Set(routes)].flatMap((route) => {
    const own = route.split("/").slice(1);
    const length = Math.min(own.length, steps.length);
    const [end, ownEnd] = [steps.slice(-length), own.slice(-length)];
    const fits = ownEnd.every((one, at) => one === end[at] || one.startsWith("{"));
    const before = (all: readonly string[]): string => ["", ...all.slice(0, -length)].join("/");
    const base = { recorded: before(steps), own: before(own) };
    const isNamed = ownEnd.some((one) => /^\w/.test(one)) && !`${base.own}${base.recorded}`.includes("{");
    return fits && isNamed && base.own !== base.recorded ? base : [];
  });
  return ranked(bases, ({ own }) => Number(own === "")).slice(0, BASES_MAX);
}

export function rebased(path: string, { recorded, own }: Base): string {
  return path.startsWith(`${recorded}/`) ? own + path.slice(recorded.length) : path;
}
