/** Which run this report is about, and the command that repeats it. */

import type { VNode } from "preact";
import { hasContract } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";

export function Footer({ report }: { report: Report }): VNode {
  const { target, startedAt, durationMs, attempts, seed, contract, command, version } = report;
  return (
    <footer>
      <dl>
        <dt>Target</dt>
        <dd>{target}</dd>
        <dt>Run</dt>
        <dd>{`${startedAt}, ${(durationMs / 1000).toFixed(1)} s, ${attempts} requests, seed ${seed}`}</dd>
        {hasContract(report) && (
          <>
            <dt>Contract</dt>
            <dd>{contract}</dd>
          </>
        )}
        {command !== "" && (
          <>
            <dt>Again</dt>
            <dd>
              <code>{`${command} --seed ${seed}`}</code>
            </dd>
          </>
        )}
        <dt>Made by</dt>
        <dd>{`Idemproof ${version}`}</dd>
      </dl>
    </footer>
  );
}
