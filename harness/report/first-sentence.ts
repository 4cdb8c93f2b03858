/**
 * Shortens a reason to its first sentence, for table rows and footnotes. The report shows the full text with its advice
 * once.
 */
export function firstSentence(reason: string): string {
  return reason.replace(/\. [A-Z].*/s, "");
}
