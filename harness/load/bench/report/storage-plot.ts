/** Storage over time as SVG: table, indexes, and bloat stacked, and the naive estimate as a line. */
import { scaleLinear } from "d3-scale";
import { area, line } from "d3-shape";
import type { BenchReport } from "./bench-report.ts";
import type { Moment, Projection } from "./storage-report.ts";
import { bytesText, volumeText } from "./storage-words.ts";
import { gridLine, svg, text, WIDTH } from "./svg.ts";

const LEFT = 80;
const RIGHT = 180;
const PANEL = 260;
const HEAD = 44;
const TITLE = 60;
const FOOT = 40;
const NAIVE = "#b03060";
/** The stacked areas of the plot, from bottom to top. */
const LAYERS = [
  { name: "table", color: "#1f6fb4", bytes: ({ tableBytes }: Moment) => tableBytes },
  { name: "indexes", color: "#7fb2dd", bytes: ({ indexBytes }: Moment) => indexBytes },
  { name: "bloat", color: "#d9822b", bytes: ({ bloatBytes }: Moment) => bloatBytes },
];

export function storagePlot({ targets, volume }: BenchReport): string {
  const panels = targets.flatMap(({ target, storage }) =>
    (storage?.projections ?? []).map((projection) => ({ target, projection })),
  );
  const title = `${text(12, 20, "Storage over time", "start", "bold")}${text(12, 38, volumeText(volume), "start")}`;
  if (panels.length === 0) {
    const notes = targets.map(({ target, storageNote }, index) =>
      text(12, 66 + index * 20, `${target}: ${storageNote ?? "nothing was measured"}`, "start"),
    );
    return svg(76 + targets.length * 20, [title, ...notes].join("\n"), "Storage over time");
  }
  const drawn = panels.map(({ target, projection }, index) => panel(target, projection, TITLE + index * PANEL));
  return svg(TITLE + PANEL * panels.length, [title, ...drawn].join("\n"), "Storage over time");
}

function panel(target: string, { answer, overTime, plateauBytes, naiveBytes }: Projection, top: number): string {
  const days = overTime.at(-1)?.day ?? 1;
  const bottom = top + PANEL - FOOT;
  const x = scaleLinear([0, days], [LEFT, WIDTH - RIGHT]);
  const y = scaleLinear([0, Math.max(plateauBytes, naiveBytes, 1)], [bottom, top + HEAD / 2]).nice();
  const naive = line<Moment>(
    ({ day }) => x(day),
    (moment) => y(moment.naiveBytes),
  );
  return [
    text(LEFT, top + 10, `${target}, ${answer} responses: ${bytesText(plateauBytes)} in total`, "start", "bold"),
    ...y.ticks(4).map((tick) => gridLine(LEFT, WIDTH - RIGHT, y(tick), bytesText(tick))),
    ...x.ticks(6).map((tick) => text(x(tick), bottom + 16, String(tick), "middle")),
    text((LEFT + WIDTH - RIGHT) / 2, bottom + 32, "days", "middle"),
    ...LAYERS.map(({ name, color }, index) => {
      const layer = area<Moment>()
        .x(({ day }) => x(day))
        .y0((moment) => y(upTo(moment, index)))
        .y1((moment) => y(upTo(moment, index + 1)));
      return `<path d="${layer(overTime) ?? ""}" fill="${color}"><title>${name}</title></path>`;
    }),
    `<path d="${naive(overTime) ?? ""}" fill="none" stroke="${NAIVE}" stroke-width="1.8" stroke-dasharray="6 4"><title>records × body</title></path>`,
    ...legend(top),
  ].join("\n");
}

/** The bytes of the lowest `layers` together. */
function upTo(moment: Moment, layers: number): number {
  return LAYERS.slice(0, layers).reduce((sum, { bytes }) => sum + bytes(moment), 0);
}

function legend(top: number): string[] {
  const entries = [{ name: "naive: records × body", color: NAIVE }, ...LAYERS.toReversed()];
  return entries.map(({ name, color }, index) => {
    const y = top + HEAD + index * 18;
    const place = WIDTH - RIGHT + 12;
    return `<line x1="${place}" x2="${place + 18}" y1="${y - 4}" y2="${y - 4}" stroke="${color}" stroke-width="4"/>${text(place + 24, y, name, "start")}`;
  });
}
