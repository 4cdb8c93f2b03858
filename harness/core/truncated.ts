/** Cuts a longer text after `charactersMax` characters, and marks the cut. */
export function truncated(text: string, charactersMax: number): string {
  return text.length <= charactersMax ? text : `${text.slice(0, charactersMax)}…`;
}
