/** The details of a scorecard cell: what it tests, which trials it needs, and the played trials, worst result first. */

import type { VNode } from "preact";
import { capitalized } from "../capitalized.ts";
import { counted } from "../counted.ts";
import { MEANINGS, type ShownCell } from "../scorecard.ts";
import { CellCandidates } from "./cell-candidates.tsx";

const RESULTS = {
  failed: { mark: "fail", words: "failed" },
  undecided: { mark: "inconclusive", words: "undecided" },
  "not-reached": { mark: "skip", words: "not reached" },
  right: { mark: "pass", words: "right" },
};

export function CellTrials({ cell, rowId, trialsMax }: { cell: ShownCell; rowId: string; trialsMax: number }): VNode {
  const { title, meaning, mark, reason, candidates } = cell;
  const trials = Object.keys(RESULTS).flatMap((result) => cell.trials.filter((one) => one.result === result));
  return (
    <div>
      <p>
        <strong>{`${capitalized(title)}: ${MEANINGS[mark]}.`}</strong>
        {` ${meaning}. `}
        <a href={`#${rowId}`}>Close</a>
      </p>
      {reason && !candidates?.some((one) => one.reason === reason) && <p>{reason}</p>}
      <CellCandidates candidates={candidates} most={trialsMax} />
      {trials.length > 0 && (
        <details open={candidates === undefined || mark === "fail"}>
          <summary>{`The results of ${counted(trials.length, "trial")}`}</summary>
          <ul>
            {trials.slice(0, trialsMax).map(({ name, result, detail }) => (
              <li key={name}>
                <b class={RESULTS[result].mark}>{RESULTS[result].words}</b>
                {` ${name}`}
                {detail && <span class="soft">{` (${detail})`}</span>}
              </li>
            ))}
          </ul>
          {trials.length > trialsMax && <p class="soft">{`and ${trials.length - trialsMax} more in report.json`}</p>}
        </details>
      )}
    </div>
  );
}
