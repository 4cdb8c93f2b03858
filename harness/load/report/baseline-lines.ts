/** The change from an earlier load in words, the same in every format. */
import { COMPARED, type ComparedFigure, type Comparison } from "./load-baseline.ts";
import { percentText, rateText, timeText } from "./load-words.ts";

type Values = Readonly<Record<ComparedFigure, number>>;

export function isShare(figure: string): figure is "errors" | "shed" {
  return figure === "errors" || figure === "shed";
}

export function valueText(figure: ComparedFigure, value: number): string {
  if (figure === "rate") return `${rateText(value)}/s`;
  return isShare(figure) ? percentText(value) : timeText(value);
}

/**
 * Formats the change of a figure. Error and shed rates change in percentage points, because their baseline is often
 * zero.
 */
export function changeText(figure: ComparedFigure, before: number, now: number): string {
  if (before === now) return "none";
  const sign = now > before ? "+" : "-";
  const difference = Math.abs(now - before);
  if (isShare(figure)) return `${sign}${Number((difference * 100).toPrecision(2))} points`;
  return (
    sign + (before === 0 ? valueText(figure, difference) : `${Number(((difference / before) * 100).toFixed(1))} %`)
  );
}

export function baselineTitle({ file, before }: Comparison): string {
  return `Change from the load of ${before.startedAt.slice(0, 16).replace("T", " ")} UTC (${file})`;
}

/**
 * The comparison table with its header row, and a row for each operation that both loads sent. Empty if either load
 * sent nothing.
 */
export function changeTable({ before, now }: Comparison): readonly string[][] {
  if (before.values === null || now.values === null) return [];
  const valueRow = (name: string, values: Values): string[] => [
    name,
    ...COMPARED.map((one) => valueText(one, values[one])),
  ];
  return [
    ["", ...COMPARED],
    valueRow("baseline", before.values),
    valueRow("now", now.values),
    changeRow("change", before.values, now.values),
    ...Object.entries(now.byOperation ?? {}).flatMap(([name, values]) => {
      const earlier = before.byOperation?.[name];
      return earlier && values ? [changeRow(`change of ${name}`, earlier, values)] : [];
    }),
  ];
}

function changeRow(name: string, before: Values, now: Values): string[] {
  return [name, ...COMPARED.map((figure) => changeText(figure, before[figure], now[figure]))];
}

export function warningLines({ warnings }: Comparison): readonly string[] {
  return warnings.map((warning) => `not comparable: ${warning}`);
}
