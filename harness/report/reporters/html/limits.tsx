/**
 * Lists harms that the service's publisher documents as limitations. They do not fail the run, but users should know
 * about them.
 */
import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { limitText } from "../failures/told-causes.ts";

export function Limits({ report: { limits = [] } }: { report: Report }): VNode | null {
  if (limits.length === 0) return null;
  return (
    <section id="limits" aria-labelledby="limits-says">
      <h2 id="limits-says">Documented limits that were seen</h2>
      <ul class="facts">
        {limits.map((limit) => (
          <li key={`${limit.harm} ${limit.when}`}>
            <strong>{`${limit.harm}, ${limit.when}: `}</strong>
            {limitText(limit)}
          </li>
        ))}
      </ul>
    </section>
  );
}
