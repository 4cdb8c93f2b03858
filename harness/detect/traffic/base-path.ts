/**
 * A recorded path may begin in another way than the service's own: a gateway removes `/api`, or the `{{baseUrl}}` of a
 * missing environment held `/api/v1`.
 */
import { pathOf } from "./routes.ts";

export interface Base {
  readonly recorded: string;
  readonly own: string;
}

export const SAME_BASE: Base = { recorded: "", own: "" };

/** What would turn this path into one of the routes. */
export function basesFor(path: string, routes: readonly string[]): readonly Base[] {
  const plain = pathOf({ path });
  if (routes.includes(plain)) return [];
  const longer = routes.filter((route) => route.endsWith(plain) && !route.includes("{"));
  const shorter = routes.filter((route) => plain.endsWith(route) && route !== "/");
  return [
    ...longer.map((route) => ({ recorded: "", own: route.slice(0, -plain.length) })),
    ...shorter.map((route) => ({ recorded: plain.slice(0, -route.length), own: "" })),
  ].slice(0, 2);
}

export function rebased(path: string, { recorded, own }: Base): string {
  return path.startsWith(`${recorded}/`) ? own + path.slice(recorded.length) : path;
}
