/** How long the service needed to recover from each fault: a short list for the first screen, and the whole table. */
import type { VNode } from "preact";
import { Figures, ROWS_OPEN_MAX } from "../../../report/reporters/html/page-parts.tsx";
import { clockText } from "../charts/chart-axis.ts";
import type { Disruption, LoadReport } from "../load-report.ts";
import { recoveryText } from "../load-texts.ts";

type Props = { readonly report: LoadReport };

export function Recoveries({ report: { disruptions, stillDown } }: Props): VNode | null {
  if (disruptions.length === 0) return null;
  const rows = disruptions.map((one, index) => [
    `#${index + 1}`,
    one.label,
    clockText(one.atMs),
    clockText(one.untilMs - one.atMs),
    <strong key="recovery" class={one.recovery === "recovered" ? "" : "warn"}>
      {recoveryText(one)}
    </strong>,
  ]);
  const failed = rows.filter((_, index) => disruptions[index]?.recovery === "not-recovered");
  const head = ["no.", "event", "began", "lasted", "recovery"];
  const hasUnknown = disruptions.some(({ recovery }) => recovery === "unknown");
  return (
    <section id="recovery">
      <h2>Time to recover</h2>
      <p>
        From the end of a fault or overload until requests succeed in time again.
        {hasUnknown && " It is unknown if the service was unhealthy before, or if the load ended too soon."}
        {stillDown !== null && ` After the load, the service was still down: ${stillDown}`}
      </p>
      {rows.length > ROWS_OPEN_MAX && <Figures label="No recovery" table={[head, ...failed]} textColumns={2} />}
      <Figures label="Recoveries" table={[head, ...rows]} textColumns={2} />
    </section>
  );
}

/** The number of faults that fit on the first screen. */
const FAULTS_LISTED_MAX = 6;

/** All faults, or those with the worst recoveries. Empty if the only disruption is the overload of a search. */
export function listedFaults({ disruptions }: LoadReport): readonly Disruption[] {
  if (disruptions.every(({ id }) => id === "overload")) return [];
  const rank = ({ recovery, recoveryMs }: Disruption): number =>
    recovery === "not-recovered" ? Number.MAX_SAFE_INTEGER : (recoveryMs ?? 0);
  const worst = disruptions.toSorted((one, other) => rank(other) - rank(one)).slice(0, FAULTS_LISTED_MAX);
  return worst.sort((one, other) => one.atMs - other.atMs);
}

export function FaultList({ report }: Props): VNode | null {
  const [listed, all] = [listedFaults(report), report.disruptions];
  if (listed.length === 0) return null;
  return (
    <>
      <h2>
        Time to recover
        {listed.length < all.length && <span>{`the worst ${listed.length} of ${all.length}`}</span>}
      </h2>
      <ul class="faults">
        {listed.map((fault) => (
          <li key={fault.atMs}>
            <span>{`#${all.indexOf(fault) + 1} ${fault.label}`}</span>
            <strong class={fault.recovery === "recovered" ? "" : "warn"}>{recoveryText(fault)}</strong>
          </li>
        ))}
      </ul>
    </>
  );
}
