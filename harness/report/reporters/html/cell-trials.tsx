/** The details of a scorecard cell: its situation, its reason, and its trials, worst first. */
import type { VNode } from "preact";
import { sentence } from "../failures/told-causes.ts";
import { MEANINGS, type ShownCell } from "../scorecard.ts";

const RESULTS = {
  failed: { mark: "fail", words: "failed" },
  undecided: { mark: "inconclusive", words: "undecided" },
  "not-reached": { mark: "skip", words: "not reached" },
  right: { mark: "pass", words: "right" },
};

export function CellTrials({ cell, rowId, trialsMax }: { cell: ShownCell; rowId: string; trialsMax: number }): VNode {
  const { title, meaning, mark, reason } = cell;
  const trials = Object.keys(RESULTS).flatMap((result) => cell.trials.filter((one) => one.result === result));
  return (
    <div>
      <p>
        <strong>{`${sentence(title)}: ${MEANINGS[mark]}.`}</strong>
        {` ${meaning}. `}
        <a href={`#${rowId}`}>Close</a>
      </p>
      {reason && <p>{reason}</p>}
      {trials.length > 0 && (
        <ul>
          {trials.slice(0, trialsMax).map(({ name, result, detail }) => (
            <li key={name}>
              <b class={RESULTS[result].mark}>{RESULTS[result].words}</b>
              {` ${name}`}
              {detail && <span class="soft">{` (${detail})`}</span>}
            </li>
          ))}
        </ul>
      )}
      {trials.length > trialsMax && <p class="soft">{`and ${trials.length - trialsMax} more in report.json`}</p>}
    </div>
  );
}
