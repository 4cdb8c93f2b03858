/** The line at the top: the verdict, the target, and links to what follows. */

import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { failureCounts, resultOf } from "../failures/known-text.ts";
import { toldCauses } from "../failures/told-causes.ts";
import { isUnchanged } from "../selection-lines.ts";

const SHAPES = {
  pass: "M3 7.2l2.8 2.8L11 4.5",
  fail: "M4 4l6 6M10 4l-6 6",
  inconclusive: "M7 3v5M7 10v1.4",
  skip: "M3.5 7h7",
};

const RESULTS = {
  pass: { words: "Passed", shape: SHAPES.pass },
  fail: { words: "Failed", shape: SHAPES.fail },
  missed: { words: "Limit missed", shape: SHAPES.fail },
  inconclusive: { words: "Inconclusive", shape: SHAPES.inconclusive },
  skip: { words: "Nothing checked", shape: SHAPES.skip },
  interrupted: { words: "Interrupted", shape: SHAPES.skip },
  shard: { words: "No violation in this shard", shape: SHAPES.skip },
};

export function RunTop({ report }: { report: Report }): VNode {
  const result = resultOf(report);
  // A passing shard gets the neutral mark, because it does not prove that the whole run passes.
  const shard = result === "pass" ? report.shard : undefined;
  const words = shard && `Shard ${shard.index} of ${shard.count}`;
  const causes = toldCauses(report);
  const [first] = causes;
  const links = {
    ...(first && { [first.lead.id]: report.known ? failureCounts(report) : counted(causes.length, "problem") }),
    scorecard: first && report.routes && "Scorecard",
    states: report.objects && "States",
    checked: first ? "What was tested" : "All checks",
  };
  return (
    <Top result={shard || isUnchanged(report) ? "skip" : result} words={words} name={report.target} links={links} />
  );
}

interface TopProps {
  readonly result: keyof typeof RESULTS;
  readonly words?: string | undefined;
  readonly name: string;
  readonly kind?: string;
  /** The text of each link, by the id of its section. */
  readonly links: Readonly<Record<string, string | false | undefined>>;
}

export function Top({ result, words = RESULTS[result].words, name, kind, links }: TopProps): VNode {
  return (
    <header class="top">
      <div class="bar">
        <span class={`verdict ${result}`}>
          <svg viewBox="0 0 14 14" aria-hidden="true">
            <rect width={14} height={14} rx={2} />
            <path d={RESULTS[result].shape} />
          </svg>
          {words}
        </span>
        <span class="name">
          {name}
          {kind && [" ", <span key="kind">{kind}</span>]}
        </span>
        <nav aria-label="In this report">
          {Object.entries(links).map(([id, text]) => text && <a href={`#${id}`}>{text}</a>)}
        </nav>
      </div>
    </header>
  );
}
