/** Says how many writing routes the service has, how the run knows that, and what the count leaves out. */
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";

const ORIGINS = {
  router: "by its router",
  openapi: "by its OpenAPI document",
  source: "an estimate from its source",
};

/**
 * Says how many of the service's writing routes the tests reach. If the tests reach every route, this line appears only
 * in the full report (`isWhole`).
 */
export function routeListLines({ routeList }: Pick<Report, "routeList">, isWhole = false): readonly string[] {
  if (routeList === undefined) return [];
  const { from, count, unreached, gaps } = routeList;
  const text = `the tests reach ${count - unreached.length} of the service's ${counted(count, "writing route")} (${ORIGINS[from]})`;
  const whole = count === 0 ? "the service's routes are unknown, so a route without a test may go unnoticed" : text;
  return [...(isWhole || unreached.length > 0 ? [whole] : []), ...gaps];
}
