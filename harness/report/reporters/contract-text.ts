/** The contract of a report for people. Its id lists every key that the target file sets. */
export function contractText(id: string): string {
  // Each receiver has its own place for the id, even if its file has no `contract`.
  return id
    .replace(/^(webhook|queue\S*) with its own key$/, "$1")
    .replace(/ with its own .*/, ", adjusted by the target file");
}
