/** Chooses the boxes and arrows of a picture. A step that gets no arrow is a line in the box of its state. */
import { grouped } from "../../../../core/grouped.ts";
import { hasEffect, stateName } from "../../../../model/run/object-states.ts";
import type { ReportedState } from "../../../reported-objects.ts";
import { findingsIn, type Move, moveName } from "./moves.ts";
import { bookingTexts, type Mark, markOf, markText } from "./step-words.ts";
import { type Line, type TextBox, textBox } from "./text-box.ts";

export interface Box extends TextBox {
  readonly id: string;
  /** `way`: a state on the way to a finding. `stub`: the end of an arrow that leads to no other drawn state. */
  readonly tone: "state" | "way" | "stub";
}

export interface Arrow extends TextBox {
  readonly from: string;
  readonly to: string;
  readonly tone: Mark | "way" | "step";
}

export interface Diagram {
  readonly boxes: readonly Box[];
  readonly arrows: readonly Arrow[];
}

/** Each state has one arrow that leads to it. With more further arrows than this, a reader cannot follow them. */
const EXTRA_ARROWS_MAX = 6;
/** The most values, bookings, or steps in one box. */
const LISTED_MAX = 3;

/** Draws `count` states: first those on the ways to marked steps, and then those nearest to the start. */
export function diagramOf(states: readonly ReportedState[], all: readonly Move[], count: number): Diagram {
  const findings = findingsIn(all);
  const toMarks = [...findings, ...all.filter(markOf)].flatMap((move) => [...move.way, move]);
  const order = [...new Set([0, ...toMarks.map(({ from }) => from), ...states.keys()])];
  const shown = order.slice(0, count);
  const moves = all.filter(({ from, outcome }) => shown.includes(from) && hasEffect(outcome));
  const isLink = ({ from, to }: Move): boolean => to !== undefined && to !== from && shown.includes(to);
  const drawn = withArrows(moves, all, isLink);
  const way = findings.flatMap((move) => [...move.way, move]);
  const toneOf = (move: Move): Arrow["tone"] => markOf(move) ?? (way.includes(move) ? "way" : "step");
  const endOf = (move: Move): string => (isLink(move) ? `state ${move.to}` : `stub ${move.from} ${move.to}`);
  const worstFirst = [...new Set([...moves.filter(markOf), ...way, ...moves])].filter((move) => drawn.includes(move));
  const bundles = [...grouped(worstFirst, (move) => `${move.from} ${endOf(move)}`).values()];
  const labels = labelsOf(states);
  const boxes = shown.flatMap((position): Box[] => {
    const label = labels[position];
    const own = moves.filter((move) => move.from === position && !drawn.includes(move));
    const tone = way.some(({ from }) => from === position) ? "way" : "state";
    return label ? [{ id: `state ${position}`, tone, ...textBox(stateLines(label, position, own)) }] : [];
  });
  const stubs = bundles
    .filter(([move]) => !isLink(move))
    .map(([move]): Box => ({ id: endOf(move), tone: "stub", ...textBox(linesOf("detail", [nextText(move)])) }));
  const arrows = bundles.map((same) => ({
    from: `state ${same[0].from}`,
    to: endOf(same[0]),
    tone: toneOf(same[0]),
    ...textBox(same.flatMap((move, index) => moveLines(move, `${index > 0 ? "or " : ""}${moveName(move)}`))),
  }));
  return { boxes: [...boxes, ...stubs], arrows };
}

/** Chooses the first step into each state, the marked steps, and the other links if they are few. */
function withArrows(moves: readonly Move[], all: readonly Move[], isLink: (move: Move) => boolean): readonly Move[] {
  const onWays = new Set(all.flatMap(({ way }) => way));
  const links = moves.filter((move) => isLink(move) && move.to !== 0);
  const entries = [...grouped(links, ({ to }) => to).values()].map(
    (same) => same.find((move) => onWays.has(move)) ?? same[0],
  );
  const extras = [...new Set([...findingsIn(moves), ...moves])].filter(
    (move) => !entries.includes(move) && (markOf(move) || isLink(move)),
  );
  return [
    ...entries,
    ...(extras.length > EXTRA_ARROWS_MAX ? extras.filter(markOf).slice(0, EXTRA_ARROWS_MAX) : extras),
  ];
}

export function nextText({ from, to }: Move): string {
  if (to === undefined) return "not followed";
  return to === from ? "same state" : `#${to + 1}`;
}

/**
 * Labels each state of the diagram with the values that the fewest other states share, such as its status. If two
 * labels would be equal, it adds the requests that lead to each of these states.
 */
function labelsOf(states: readonly ReportedState[]): readonly (readonly string[])[] {
  const countOf = (value: string): number => states.filter(({ values }) => values.includes(value)).length;
  const shown = states.map(({ values }) => few(values.toSorted((one, other) => countOf(one) - countOf(other))));
  return states.map(({ after }, at) => {
    const own = shown[at] ?? [];
    const alike = shown.filter((other) => String(other.toSorted()) === String(own.toSorted()));
    return own.length > 0 && alike.length === 1 ? own : [...own, stateName(after)];
  });
}

function stateLines([first, ...others]: readonly string[], position: number, moves: readonly Move[]): readonly Line[] {
  const nameOf = ({ name, from, to }: Move): string =>
    to === from ? `↻ ${name}` : `${name} → ${to === undefined ? "…" : `#${to + 1}`}`;
  const more = moves.length - LISTED_MAX;
  const weightOf = (move: Move): number => (markOf(move) ? 2 : Number(move.outcome === "books"));
  // A crowded box leaves the amounts to the table.
  const steps = moves
    .toSorted((one, other) => weightOf(other) - weightOf(one))
    .slice(0, LISTED_MAX)
    .flatMap((move) => moveLines(more > 0 ? { ...move, bookings: [] } : move, nameOf(move), "step"));
  return [
    ...linesOf("name", [`#${position + 1} ${first}`, ...others]),
    ...steps,
    ...linesOf("detail", more > 0 ? [`and ${more} more`] : []),
  ];
}

function moveLines(move: Move, name: string, kind: Line["kind"] = "name"): readonly Line[] {
  return [
    { kind, text: name },
    ...linesOf("detail", few(bookingTexts(move))),
    ...linesOf("mark", markText(move)?.split(": ") ?? []),
  ];
}

function few(texts: readonly string[]): readonly string[] {
  const more = texts.length - LISTED_MAX;
  return more > 1 ? [...texts.slice(0, LISTED_MAX), `and ${more} more`] : texts;
}

function linesOf(kind: Line["kind"], texts: readonly string[]): readonly Line[] {
  return texts.map((text) => ({ kind, text }));
}
