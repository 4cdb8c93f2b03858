/** The contract of a report for people. Its id lists every key that the target file sets. */
export function contractText(id: string): string {
  return id.replace(/ with its own .*/, " with your changes");
}
