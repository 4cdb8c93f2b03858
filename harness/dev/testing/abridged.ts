/**
 * Compresses a list of strings without losing information. Consecutive duplicates get a count, and a numbered series
 * shows only its first and last items.
 */

/** A series needs at least this many repetitions. */
const REPETITIONS_MIN = 3;
/** The most texts that may alternate in a series. `a1, b2, a3, b4, a5, b6` has two. */
const TURNS_MAX = 6;

/**
 * `a1, a2, a3, b, b` becomes `a1 … a3, 2× b`. Alternating texts are each shown once, followed by a separate `…` and the
 * last text: `a1, b1, …, b9`.
 */
export function abridged(texts: readonly string[], gap = " … "): readonly string[] {
  const counted = withCounts(texts);
  const short: string[] = [];
  let start = 0;
  while (start < counted.length) {
    const { turns, length } = seriesAt(counted, start);
    const [first = "", ...others] = counted.slice(start, start + turns);
    const last = counted[start + length - 1] ?? "";
    if (length === 1) short.push(first);
    else if (turns === 1) short.push(`${first}${gap}${last}`);
    else short.push(first, ...others, "…", last);
    start += length;
  }
  return short;
}

function withCounts(texts: readonly string[]): readonly string[] {
  const groups: { readonly text: string; count: number }[] = [];
  for (const text of texts) {
    const last = groups.at(-1);
    if (last?.text === text) last.count += 1;
    else groups.push({ text, count: 1 });
  }
  return groups.map(({ text, count }) => (count === 1 ? text : `${count}× ${text}`));
}

function seriesAt(texts: readonly string[], start: number): { readonly turns: number; readonly length: number } {
  for (let turns = 1; turns <= TURNS_MAX; turns += 1) {
    const length = seriesLength(texts, start, turns);
    if (length >= turns * REPETITIONS_MIN) return { turns, length };
  }
  return { turns: 1, length: 1 };
}

/**
 * Returns the length of the series at `start`. In a series, each text differs from the text `turns` places earlier only
 * in numbers, which grow in equal steps. One number must grow by 1 per text, so that the ends show the length.
 */
function seriesLength(texts: readonly string[], start: number, turns: number): number {
  const steps = Array.from({ length: turns }, (_, turn) => growth(texts[start + turn], texts[start + turn + turns]));
  if (!steps.every((step) => step.includes(turns))) return 1;
  const isNext = (index: number): boolean => {
    const step = growth(texts[index - turns], texts[index]);
    return step.length > 0 && step.join() === steps[(index - start) % turns]?.join();
  };
  let end = start + turns;
  while (isNext(end)) end += 1;
  return end - start;
}

/** Returns how much each number grows from `one` to `other`. Empty if the texts differ in more than numbers. */
function growth(one = "", other = ""): readonly number[] {
  if (wordsOf(one) !== wordsOf(other)) return [];
  const before = numbersOf(one);
  return numbersOf(other).map((number, index) => number - (before[index] ?? 0));
}

function wordsOf(text: string): string {
  return text.replace(/\d+/g, "#");
}

function numbersOf(text: string): readonly number[] {
  return (text.match(/\d+/g) ?? []).map(Number);
}
