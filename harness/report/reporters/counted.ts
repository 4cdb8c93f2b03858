/** Formats a count with its noun: `1 violation`, `2,000 violations`, `2 switches`. */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count.toLocaleString("en-US")} ${count === 1 ? noun : plural}`;
}
