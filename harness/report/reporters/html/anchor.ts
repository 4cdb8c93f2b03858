/** The HTML anchor of an attempt. Attempt ids contain `#`, which is not allowed in a URL fragment. */
export function anchorOf(attempt: string): string {
  return attempt.replace(/[^\w.-]+/g, "-");
}
