/** The same requests for a narrow window: thin bars over time, with their words above and below. */
import type { VNode } from "preact";
import type { ReportedViolation } from "../../report.ts";
import type { Story } from "../../story.ts";
import { decisivePairOf } from "./decisive-pair.ts";
import { laneOf } from "./lane.ts";
import { MarkShape } from "./marks.tsx";
import { round } from "./picture-layout.ts";
import { isWrong, partsOf } from "./picture-parts.ts";
import { reasonOf } from "./reason.ts";
import { stretched } from "./stretched.ts";
import { shortened } from "./text-width.ts";
import { faultText, relationOf, responseText } from "./words.ts";

const WIDTH = 350;
const ROW = 74;
/** A limit that leaves room for the effect beside the text. */
const RELATION_CHARACTERS = 34;
/** The height of a line of words. */
const LINE = 20;
const BAR_Y = 22;
const BAR = 22;
/** A minimum that keeps even the shortest request visible. */
const BAR_MIN = 90;

export function NarrowPicture({ violation, story }: { violation: ReportedViolation; story: Story }): VNode {
  const parts = partsOf(violation, story);
  const last = Math.max(...story.requests.map(({ invokedAt, completedAt }) => completedAt ?? invokedAt + 1));
  const ends = parts.map(({ request }) => request.completedAt ?? last);
  const { xOf } = stretched(
    parts.map(({ request }, index) => ({ from: request.invokedAt, to: ends[index] ?? last, pixels: BAR_MIN })),
    1,
    WIDTH - 1,
  );
  const [fault] = story.faults;
  const isJoined = parts.length > 1 && violation.harm !== undefined;
  const lane = laneOf(violation, story);
  const laneY = ROW * parts.length + (fault === undefined ? 12 : 32);
  const height = laneY + 10 + (lane?.marks.length ?? 0) * LINE;
  return (
    <svg class="pic narrow" viewBox={`0 0 ${WIDTH} ${height}`} aria-hidden="true">
      {parts.map(({ request, letter, marks }, index) => {
        const [from, to] = [xOf(request.invokedAt), xOf(ends[index] ?? last)];
        const effect = marks.find(({ kind }) => kind !== "statement");
        const isHarm = effect !== undefined && effect.kind !== "effect";
        return (
          <g key={letter} transform={`translate(0 ${index * ROW})`}>
            <text x={0} y={14} class="b">{`Request ${letter}, replica ${request.replica}`}</text>
            <text x={WIDTH} y={14} class={isWrong(violation, story, request) ? "b h" : ""} text-anchor="end">
              {responseText(request)}
            </text>
            <rect
              class={request.answer.status === null ? "work unanswered" : "work"}
              x={round(from)}
              y={BAR_Y}
              width={round(to - from)}
              height={BAR}
              rx={3}
            />
            <text x={0} y={BAR_Y + BAR + 16} class="s">
              {shortened(relationOf(request, story), effect === undefined ? 52 : RELATION_CHARACTERS)}
            </text>
            {effect !== undefined && <MarkShape mark={effect} x={to - 16} y={BAR_Y + BAR / 2} />}
            {effect !== undefined && (
              <text x={WIDTH} y={BAR_Y + BAR + 16} class={isHarm ? "b h" : ""} text-anchor="end">
                {`${effect.verb} ${shortened(effect.name)}`}
              </text>
            )}
          </g>
        );
      })}
      <text x={0} y={ROW * parts.length + 12} class="b h">
        {decisivePairOf(story)?.reason ?? (isJoined ? reasonOf(violation, story) : "")}
      </text>
      {fault !== undefined && (
        <text x={0} y={ROW * parts.length + 32} class="b f">
          {`Fault: ${faultText(fault)}`}
        </text>
      )}
      {lane?.marks.map(({ kind, verb, name }, index) => (
        <text key={index} x={0} y={laneY + (index + 1) * LINE} class={kind === "excess" ? "b h" : ""}>
          {`${lane.label}, ${verb} ${name}`}
        </text>
      ))}
    </svg>
  );
}
