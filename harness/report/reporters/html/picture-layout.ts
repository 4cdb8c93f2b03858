/** The layout of a picture: one lane for each replica, with as much room as the words need. */
import type { Story, StoryFault } from "../../story.ts";
import { decisivePairOf } from "./decisive-pair.ts";
import type { Mark, Part } from "./picture-parts.ts";
import { type Axis, type Room, stretched } from "./stretched.ts";
import { shortened, widthOf } from "./text-width.ts";
import { relationOf, responseDetail, responseText } from "./words.ts";

export const WIDTH = 1200;
export const LEFT = 96;
export const BAR = 56;
/** From the side of a bar to its words. */
export const PAD = 14;
const MARK_PAD = 18;

export interface Row {
  readonly parts: readonly Part[];
  readonly replica: number;
  readonly y: number;
}

export interface Layout {
  readonly rows: readonly Row[];
  readonly xOf: Axis["xOf"];
  readonly endOf: (part: Part) => number;
  readonly markX: (part: Part, mark: Mark) => number;
  /** Bars with statements have no room for their names, which then go to the left. */
  readonly hasNamesInside: boolean;
  readonly bottom: number;
}

export function layoutOf(parts: readonly Part[], story: Story, faults: readonly StoryFault[]): Layout {
  const hasNamesInside = !parts.some(({ marks }) => marks.some(({ kind }) => kind === "statement"));
  const last = Math.max(...parts.flatMap(({ request }) => [request.invokedAt, request.completedAt ?? 0]));
  const endOf = ({ request }: Part): number => request.completedAt ?? last + 1;
  const pair = decisivePairOf(story);
  const forReason = pair && { from: pair.read.at, to: pair.write.at, pixels: widthOf(pair.reason, "bold") + 60 };
  const rooms = (rows: readonly Row[]): readonly Room[] => [
    ...rows.flatMap((row) => row.parts.flatMap((part, index) => roomsOf(part, row.parts[index + 1]))),
    ...(forReason === null ? [] : [forReason]),
  ];
  const roomsOf = (part: Part, next: Part | undefined): readonly Room[] => {
    const { request, marks } = part;
    const title = hasNamesInside ? titleWidth(part, story) : PAD;
    const placed = marks.filter(({ at }) => at !== null);
    const moments = [request.invokedAt, ...placed.map(({ at }) => at ?? 0), endOf(part)];
    const widths = [title, ...placed.map(markWidth)];
    const floating = marks.filter(({ at }) => at === null).reduce((sum, mark) => sum + markWidth(mark), 0);
    return [
      ...widths.map((pixels, index) => ({
        from: moments[index] ?? 0,
        to: moments[index + 1] ?? 0,
        pixels: index === widths.length - 1 ? pixels + floating : pixels,
      })),
      { from: endOf(part), to: next?.request.invokedAt ?? last + 2, pixels: responseWidth(part) },
    ];
  };
  const packed = rowsOf(parts, endOf, faults, true);
  const tight = stretched(rooms(packed), LEFT, WIDTH).isTight;
  const rows = tight ? rowsOf(parts, endOf, faults, false) : packed;
  const { xOf } = stretched(rooms(rows), LEFT, WIDTH);
  return {
    rows,
    xOf,
    endOf,
    markX: (part, mark) => (mark.at === null ? xOf(endOf(part)) - markWidth(mark) + 10 : xOf(mark.at)),
    hasNamesInside,
    bottom: (rows.at(-1)?.y ?? 0) + BAR,
  };
}

/** Requests of one replica share a row, unless they overlap or their words need more room. */
function rowsOf(
  parts: readonly Part[],
  endOf: Layout["endOf"],
  faults: readonly StoryFault[],
  sharesRows: boolean,
): readonly Row[] {
  const rows: { parts: Part[]; replica: number }[] = [];
  for (const part of parts) {
    const { replica, invokedAt } = part.request;
    const free = rows.find(
      (row) => sharesRows && row.replica === replica && row.parts.every((one) => endOf(one) <= invokedAt),
    );
    if (free === undefined) rows.push({ parts: [part], replica });
    else free.parts.push(part);
  }
  let y = 2;
  return rows.map((row) => {
    if (faults.some((fault) => rowOf(fault, rows) === row)) y += 24;
    const placed = { ...row, y };
    y += BAR + (rows.length > 2 ? 34 : 54);
    return placed;
  });
}

/** The row at which a fault is drawn. */
export function rowOf<Place extends { readonly replica: number }>(
  { replica }: StoryFault,
  rows: readonly Place[],
): Place | undefined {
  return rows.find((row) => row.replica === replica) ?? rows[0];
}

function titleWidth({ request }: Part, story: Story): number {
  return PAD * 2 + Math.max(widthOf("Request A", "bold"), widthOf(relationText(request, story), "small"));
}

export function relationText(request: Part["request"], story: Story): string {
  return shortened(relationOf(request, story), 44);
}

function markWidth({ kind, verb, name }: Mark): number {
  const weight = kind === "statement" ? "plain" : "bold";
  return Math.max(widthOf(verb, weight), widthOf(shortened(name), weight)) + MARK_PAD + (kind === "statement" ? 8 : 18);
}

function responseWidth({ request }: Part): number {
  const detail = widthOf(shortened(responseDetail(request), 30), "small");
  return Math.max(widthOf(responseText(request), "bold"), detail) + PAD + 10;
}

/** Tenths of a pixel are enough, and keep the file small. */
export function round(pixels: number): number {
  return Math.round(pixels * 10) / 10;
}
