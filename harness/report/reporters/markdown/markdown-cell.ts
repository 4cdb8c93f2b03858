/** Escapes Markdown, and keeps the text inside its table cell. */
export function cell(value: string): string {
  return value
    .replace(/[\\|`*[]/g, "\\$&")
    .replaceAll("<", "&lt;")
    .replace(/\s+/g, " ");
}
