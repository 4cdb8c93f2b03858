/** Places the boxes and arrows of a diagram with dagre. */
import { Graph, layout } from "@dagrejs/dagre";
import type { Arrow, Box, Diagram } from "./diagram.ts";
import type { TextBox } from "./text-box.ts";

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The point of a box or a label is its centre. */
export interface Layout {
  /** The direction in which states follow each other. */
  readonly axis: keyof Point;
  readonly width: number;
  readonly height: number;
  readonly boxes: readonly (Box & Point)[];
  readonly arrows: readonly (Arrow & Point & { readonly points: readonly Point[] })[];
}

/** A heavy arrow stays short. */
const MARKED_WEIGHT = 8;
/** An arrow ends with a straight piece for its head. */
const HEAD_PIXELS = 9;
/** The largest distance between two arrows at one side of a box. */
const PORT_PIXELS = 28;

export function layoutOf(diagram: Diagram, axis: Layout["axis"]): Layout {
  const graph = new Graph();
  graph.setGraph({
    rankdir: axis === "y" ? "TB" : "LR",
    nodesep: 16,
    edgesep: 14,
    ranksep: 60,
    marginx: 8,
    marginy: 8,
  });
  for (const box of diagram.boxes) graph.setNode(box.id, { ...box });
  // dagre tends to put the last arrow at the left, where a narrow screen shows it.
  for (const arrow of diagram.arrows.toReversed())
    graph.setEdge(arrow.from, arrow.to, { ...arrow, labelpos: "c", weight: arrow.tone === "step" ? 1 : MARKED_WEIGHT });
  layout(graph);
  const boxes: Layout["boxes"] = diagram.boxes.map(({ id }) => graph.node(id));
  const labels: Layout["arrows"] = diagram.arrows.map(({ from, to }) => graph.edge(from, to));
  const courses = labels.map(
    ({ from, to, points }): Course => ({ from: graph.node(from), via: points.slice(1, -1), to: graph.node(to) }),
  );
  const routes = courses.map((one) => routed(one, courses, [...boxes, ...labels], axis));
  const arrows = labels.map((one, index) => ({ ...one, points: routes[index] ?? [] }));
  const points = routes.flat();
  const extent = (size: number, of: keyof Point) => Math.ceil(Math.max(size, ...points.map((one) => one[of] + 2)));
  return { axis, width: extent(graph.graph().width, "x"), height: extent(graph.graph().height, "y"), boxes, arrows };
}

type Placed = TextBox & Point;

interface Course {
  readonly from: Placed;
  readonly via: readonly Point[];
  readonly to: Placed;
}

/** Leads an arrow straight through each row of boxes, and bends it only between rows, so that it crosses no text. */
function routed(
  { from, via, to }: Course,
  courses: readonly Course[],
  all: readonly Placed[],
  axis: Layout["axis"],
): readonly Point[] {
  const size = axis === "y" ? "height" : "width";
  const sign = Math.sign(to[axis] - from[axis]);
  const halfRow = (point: Point): number =>
    Math.max(0, ...all.filter((one) => Math.abs(one[axis] - point[axis]) < 1).map((one) => one[size] / 2));
  const moved = (point: Point, by: number): Point => ({ x: point.x, y: point.y, [axis]: point[axis] + sign * by });
  const [start, end] = [portOf(from, via[0] ?? to, courses, axis), portOf(to, via.at(-1) ?? from, courses, axis)];
  return [
    moved(start, from[size] / 2),
    moved(start, halfRow(from)),
    ...via.flatMap((point) => [moved(point, -halfRow(point)), moved(point, halfRow(point))]),
    moved(end, -halfRow(to) - HEAD_PIXELS),
    moved(end, -to[size] / 2),
  ];
}

/** Spreads the arrows at one side of a box, in the order of their nearest points. */
function portOf(box: Placed, nearest: Point, courses: readonly Course[], axis: Layout["axis"]): Point {
  const [side, across] = axis === "y" ? (["width", "x"] as const) : (["height", "y"] as const);
  const neighbours = courses
    .flatMap(({ from, via, to }) => (from === box ? via.slice(0, 1) : to === box ? via.slice(-1) : []))
    .filter((one) => Math.sign(one[axis] - box[axis]) === Math.sign(nearest[axis] - box[axis]));
  const place = neighbours.filter((one) => one[across] < nearest[across]).length - (neighbours.length - 1) / 2;
  return { ...box, [across]: box[across] + place * Math.min(PORT_PIXELS, box[side] / neighbours.length) };
}
