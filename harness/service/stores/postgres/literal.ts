/** Quotes a text for SQL, whatever `standard_conforming_strings` is. */
export function literalOf(text: string): string {
  return `E'${text.replace(/['\\]/g, "$&$&")}'`;
}
