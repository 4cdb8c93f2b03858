/** Compares the sample output in the manual with a command's real output. Numbers, ids, and spacing may differ. */

/** In the manual's sample output, a truncated line ends with this text. */
const CUT = " …";

/** The lines of `shown` that the output lacks. */
export function missingLines(shown: string, output: string): readonly string[] {
  const lines = output.split("\n");
  return shown.split("\n").filter((line) => line !== "" && !lines.some((one) => matches(line, one)));
}

/**
 * Updates the sample output of a page. Replaces each outdated line with the most similar line of the real `output`.
 */
export function refreshed(shown: string, output: string): string {
  const missing = missingLines(shown, output);
  const refresh = (line: string): string => {
    const [nearest = ""] = output.split("\n").toSorted((one, other) => likeness(line, other) - likeness(line, one));
    if (!line.endsWith(CUT)) return nearest;
    const words = line.slice(0, -CUT.length).trim().split(/\s+/).length;
    return `${new RegExp(`^(\\s*\\S+){0,${words}}`).exec(nearest)?.[0]}${CUT}`;
  };
  return shown.replace(/^.+$/gm, (line) => (missing.includes(line) ? refresh(line) : line));
}

function matches(shown: string, line: string): boolean {
  if (shown.endsWith(CUT)) return masked(line).startsWith(masked(shown.slice(0, -CUT.length)));
  return masked(line) === masked(shown);
}

/** Masks each word with a digit, which is a number or an id. Also masks time units, which vary with the value. */
function masked(line: string): string {
  return line
    .replace(/\S*\d\S*( (µs|ms|s|min)\b)?/g, "#")
    .replace(/\s+/g, " ")
    .trim();
}

/** The number of words that both lines share, divided by the number of all their distinct words. */
function likeness(one: string, other: string): number {
  const [first, second] = [new Set(masked(one).split(" ")), new Set(masked(other).split(" "))];
  return [...first].filter((word) => second.has(word)).length / new Set([...first, ...second]).size;
}
