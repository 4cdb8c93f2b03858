/**
 * The only red line of a picture. It joins the two items that show the defect, by their order or because both exist.
 */
import { line } from "d3-shape";
import type { VNode } from "preact";
import type { ReportedViolation } from "../../report.ts";
import type { Story, StoryStep } from "../../story.ts";
import { decisivePairOf } from "./decisive-pair.ts";
import { BAR, type Layout, LEFT, round, WIDTH } from "./picture-layout.ts";
import { reasonOf } from "./reason.ts";
import { widthOf } from "./text-width.ts";

interface End {
  readonly x: number;
  /** The top of its bar. */
  readonly y: number;
}

interface RedLineProps {
  readonly violation: ReportedViolation;
  readonly story: Story;
  readonly layout: Layout;
}

export function RedLine({ violation, story, layout }: RedLineProps): VNode | null {
  const pair = decisivePairOf(story);
  const [one, other] = pair === null ? endsOf(layout) : [pair.read, pair.write].map((step) => endOfStep(step, layout));
  if (one === undefined || other === undefined || (pair === null && violation.harm === undefined)) return null;
  const reason = pair?.reason ?? reasonOf(violation, story);
  const [upper, lower] = one.y <= other.y ? [one, other] : [other, one];
  const isFlat = upper.y === lower.y;
  const middle = isFlat ? upper.y + BAR + 18 : lower.y - (lower.y - upper.y - BAR) / 2;
  const path = line()([
    [round(upper.x), upper.y + BAR / 2 + 15],
    [round(upper.x), middle],
    [round(lower.x), middle],
    [round(lower.x), isFlat ? lower.y + BAR / 2 + 15 : lower.y + BAR / 2 - 15],
  ]);
  const half = widthOf(reason, "bold") / 2;
  // A label that would hide the line goes beside it.
  const isShort = Math.abs(upper.x - lower.x) < 2 * half + 30;
  const wanted = isShort ? Math.max(upper.x, lower.x) + half + 14 : (upper.x + lower.x) / 2;
  const center = Math.min(Math.max(wanted, LEFT + half), WIDTH - half);
  return (
    <g>
      <path class="join" d={path ?? ""} />
      {pair !== null && (
        <>
          <circle class="end" cx={round(upper.x)} cy={upper.y + BAR / 2 + 15} r={4} />
          <circle class="end" cx={round(lower.x)} cy={lower.y + BAR / 2 - 15} r={4} />
        </>
      )}
      <text x={round(center)} y={round(middle + 4.5)} class="b h halo" text-anchor="middle">
        {reason}
      </text>
    </g>
  );
}

function endOfStep(step: StoryStep, { rows, xOf }: Layout): End | undefined {
  const row = rows.find(({ parts }) => parts.some(({ request }) => request.id === step.request));
  return row && { x: xOf(step.at), y: row.y };
}

/** The effects of the first and the last request. Without effects, their responses. */
function endsOf({ rows, xOf, endOf, markX }: Layout): readonly (End | undefined)[] {
  const parts = rows
    .flatMap(({ y, parts }) => parts.map((part) => ({ part, y })))
    .sort((one, other) => one.part.request.invokedAt - other.part.request.invokedAt);
  const marked = parts.filter(({ part }) => part.marks.length > 0);
  const ends = (marked.length > 1 ? marked : marked.length === 0 ? parts : []).map(({ part, y }) => {
    const [mark] = part.marks;
    return { x: mark === undefined ? xOf(endOf(part)) - 8 : markX(part, mark), y };
  });
  return ends.length < 2 ? [] : [ends[0], ends.at(-1)];
}
