/** SVG helpers for all plots: the root element, text, and grid lines. */

export const WIDTH = 760;

export function svg(height: number, content: string, title: string): string {
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" font-family="sans-serif" font-size="12" role="img" aria-label="${title}">
<rect width="${WIDTH}" height="${height}" fill="#ffffff"/>
${content}
</svg>
`;
}

export function text(
  x: number,
  y: number,
  words: string,
  anchor: "start" | "middle" | "end",
  weight = "normal",
): string {
  const safe = words.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  return `<text x="${at(x)}" y="${at(y)}" text-anchor="${anchor}" font-weight="${weight}" fill="#333333">${safe}</text>`;
}

/** A horizontal line at the height `y`, with its label at the left end. */
export function gridLine(left: number, right: number, y: number, label: string): string {
  return `<line x1="${left}" x2="${right}" y1="${at(y)}" y2="${at(y)}" stroke="#e4e4e4"/>${text(left - 6, y + 4, label, "end")}`;
}

/** A coordinate, rounded to a tenth of a pixel. */
export function at(pixels: number): string {
  return pixels.toFixed(1);
}
