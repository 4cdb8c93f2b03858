/** The details of a scorecard cell: what it tests, which trials it needs, and the played trials, worst result first. */

import type { VNode } from "preact";
import { capitalized } from "../capitalized.ts";
import { counted } from "../counted.ts";
import { MEANINGS, type ShownCell } from "../scorecard.ts";
import { CellCandidates } from "./cell-candidates.tsx";
import { List } from "./lists.tsx";

const RESULTS = {
  failed: { mark: "fail", words: "failed" },
  undecided: { mark: "inconclusive", words: "undecided" },
  "not-reached": { mark: "skip", words: "not reached" },
  right: { mark: "pass", words: "right" },
};

export function CellTrials({ cell, rowId, trialsMax }: { cell: ShownCell; rowId: string; trialsMax: number }): VNode {
  const { title, meaning, mark, reason, candidates } = cell;
  const trials = Object.keys(RESULTS).flatMap((result) => cell.trials.filter((one) => one.result === result));
  const items = trials.map(({ name, result, detail }) => (
    <>
      <b class={RESULTS[result].mark}>{RESULTS[result].words}</b>
      {` ${name}`}
      {detail && <span class="soft">{` (${detail})`}</span>}
    </>
  ));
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
          <List items={items} look="" most={trialsMax} />
        </details>
      )}
    </div>
  );
}
