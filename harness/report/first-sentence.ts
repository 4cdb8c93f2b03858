/** A reason without the advice that follows it. Rows and footnotes use it, and the report has the whole text once. */
export function firstSentence(reason: string): string {
  return reason.replace(/\. [A-Z].*/s, "");
}
