/** The requests of a story as bars over time, drawn for a wide window. */
import type { VNode } from "preact";
import type { ReportedViolation } from "../../report.ts";
import type { Story, StoryFault } from "../../story.ts";
import { type Lane, laneOf } from "./lane.ts";
import { Bolt, MarkShape } from "./marks.tsx";
import { BAR, type Layout, LEFT, layoutOf, PAD, relationText, round, rowOf, WIDTH } from "./picture-layout.ts";
import { isWrong, overlapOf, type Part, partsOf } from "./picture-parts.ts";
import { RedLine } from "./red-line.tsx";
import { shortened } from "./text-width.ts";
import { faultText, responseDetail, responseText } from "./words.ts";

const FAULTS_MAX = 2;
/** The height of a row of calls or effects, and the room for one of them. */
const LANE = 50;
const MARK_WIDTH = 190;

export function RacePicture({ violation, story }: { violation: ReportedViolation; story: Story }): VNode {
  const faults = story.faults.slice(0, FAULTS_MAX);
  const parts = partsOf(violation, story);
  const layout = layoutOf(parts, story, faults);
  const { rows, bottom, xOf } = layout;
  const overlap = overlapOf(story);
  const lane = laneOf(violation, story);
  const laneY = bottom + (overlap === null ? 18 : 40);
  const height = lane === null ? bottom + (overlap === null && rows.length > 1 ? 6 : 30) : laneY + LANE;
  return (
    <svg class="pic wide-pic" viewBox={`0 0 ${WIDTH} ${height}`} aria-hidden="true">
      {rows.map((row, index) => (
        <g key={row.y}>
          {layout.hasNamesInside && rows[index - 1]?.replica !== row.replica && (
            <text x={0} y={row.y + 33} class="b">
              {`Replica ${row.replica}`}
            </text>
          )}
          {row.parts.map((part) => (
            <Bar
              key={part.letter}
              part={part}
              story={story}
              y={row.y}
              layout={layout}
              isWrong={isWrong(violation, story, part.request)}
            />
          ))}
        </g>
      ))}
      {faults.map((fault, index) => (
        <Fault key={fault.from} fault={fault} layout={layout} story={story} isBesides={index > 0} />
      ))}
      {lane === null ? (
        <RedLine violation={violation} story={story} layout={layout} />
      ) : (
        <Marks lane={lane} y={laneY} />
      )}
      {overlap !== null && (
        <g>
          <path
            class="thin"
            d={`M${round(xOf(overlap.from))} ${bottom + 12}v8m0 -4H${round(xOf(overlap.to))}m0 -4v8`}
          />
          <text
            x={round((xOf(overlap.from) + xOf(overlap.to)) / 2)}
            y={bottom + 20}
            class="s halo"
            text-anchor="middle"
          >
            {overlap.words}
          </text>
        </g>
      )}
    </svg>
  );
}

/** Calls or effects in their order, below the requests. Their times are not known. */
function Marks({ lane: { label, marks }, y }: { lane: Lane; y: number }): VNode {
  return (
    <g>
      <path class="thin" d={`M0 ${y}H${WIDTH}`} />
      <text x={0} y={y + 30} class="b">
        {label}
      </text>
      {marks.map((mark, index) => (
        <MarkShape key={index} mark={mark} x={LEFT + 20 + index * MARK_WIDTH} y={y + 26} hasWords />
      ))}
    </g>
  );
}

interface BarProps {
  readonly part: Part;
  readonly story: Story;
  readonly y: number;
  readonly layout: Layout;
  /** Its response is the violation. */
  readonly isWrong: boolean;
}

function Bar({ part, story, y, layout, isWrong }: BarProps): VNode {
  const { request, letter, marks } = part;
  const { xOf, endOf, markX, hasNamesInside } = layout;
  const from = xOf(request.invokedAt);
  const to = xOf(endOf(part));
  const name = hasNamesInside
    ? { x: round(from + PAD), below: relationText(request, story) }
    : { x: 0, below: `replica ${request.replica}` };
  return (
    <g>
      <rect
        class={request.answer.status === null ? "work unanswered" : "work"}
        x={round(from)}
        y={y}
        width={round(to - from)}
        height={BAR}
        rx={3}
      />
      <text x={name.x} y={y + 24} class="b">
        {`Request ${letter}`}
      </text>
      <text x={name.x} y={y + 41} class="s">
        {name.below}
      </text>
      {marks.map((mark) => (
        <MarkShape key={`${mark.at}${mark.kind}`} mark={mark} x={markX(part, mark)} y={y + BAR / 2} hasWords />
      ))}
      <text x={round(to + 12)} y={y + 24} class={isWrong ? "b h" : "b"}>
        {responseText(request)}
      </text>
      <text x={round(to + 12)} y={y + 41} class="s">
        {shortened(responseDetail(request), 30)}
      </text>
    </g>
  );
}

interface FaultProps {
  readonly fault: StoryFault;
  readonly layout: Layout;
  readonly story: Story;
  readonly isBesides: boolean;
}

function Fault({ fault, layout: { rows, xOf }, story: { requests }, isBesides }: FaultProps): VNode | null {
  const row = rowOf(fault, rows);
  if (row === undefined) return null;
  const first = Math.min(...requests.map(({ invokedAt }) => invokedAt));
  const x = xOf(Math.max(first, fault.from));
  return (
    <g>
      <path class="broken" d={`M${round(x)} ${row.y - 8}V${row.y}`} stroke-dasharray="4 3" />
      <Bolt x={x} y={row.y - 14} />
      {!isBesides && (
        <text x={round(x + 12)} y={row.y - 9} class="b f">
          {`Fault: ${faultText(fault)}`}
        </text>
      )}
    </g>
  );
}
