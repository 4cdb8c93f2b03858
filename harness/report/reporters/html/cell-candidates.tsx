/**
 * Shows the candidates of a scorecard cell, which are the trials that it needs. Failed and untested candidates come
 * first. Candidates with the same state and reason form one group.
 */
import type { VNode } from "preact";
import { grouped } from "../../../core/grouped.ts";
import type { ShownCell } from "../scorecard.ts";
import { List } from "./lists.tsx";

type Candidate = NonNullable<ShownCell["candidates"]>[number];

const MARKS = { failed: "fail", open: "skip", passed: "pass", implied: "impossible", impossible: "impossible" };
const NO_CANDIDATES =
  "This cell lists no candidates, because it comes from operations, or because they were not recorded. Its mark rests on its trials alone.";
/** A group with more candidates than this starts collapsed, so that it does not push other groups off the screen. */
const UNFOLDED_MAX = 12;

interface Props {
  readonly candidates: readonly Candidate[] | undefined;
  /** The most candidates that one group lists. A group of failed or untested candidates is always listed in full. */
  readonly most: number;
}

export function CellCandidates({ candidates, most }: Props): VNode {
  if (candidates === undefined) return <p class="soft">{NO_CANDIDATES}</p>;
  const sorted = Object.keys(MARKS).flatMap((state) => candidates.filter((one) => one.state === state));
  const folds = grouped(sorted, ({ state, rule, reason, blocksPass }) => `${state} ${blocksPass} ${rule} ${reason}`);
  return (
    <>
      {[...folds].map(([key, same]) => (
        <Fold key={key} same={same} most={most} />
      ))}
    </>
  );
}

function Fold({ same, most }: { same: readonly [Candidate, ...Candidate[]]; most: number }): VNode {
  const [{ state, rule, reason, blocksPass }] = same;
  const isPressing = state === "failed" || state === "open";
  return (
    <details open={isPressing && same.length <= UNFOLDED_MAX}>
      <summary>
        <b class={blocksPass ? "inconclusive" : MARKS[state]}>{`${same.length} ${state}`}</b>
        {reason && `: ${reason} `}
        {rule && <code>{`(${rule})`}</code>}
      </summary>
      <List items={same.map(({ id }) => id)} look="" most={isPressing ? Infinity : most} />
    </details>
  );
}
