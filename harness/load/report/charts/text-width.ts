/** Estimates the width of text, since a page without scripts cannot measure it. Wide fonts must fit too. */

const PIXELS = { plain: 7.6, bold: 8.2, small: 7 };

export function widthOf(text: string, kind: keyof typeof PIXELS = "plain"): number {
  return text.length * PIXELS[kind];
}

/** Cuts the middle out of a long name, since names often differ only at their ends. */
export function shortened(text: string, characters = 26): string {
  if (text.length <= characters) return text;
  const half = Math.floor((characters - 1) / 2);
  return `${text.slice(0, half)}…${text.slice(text.length - half)}`;
}
