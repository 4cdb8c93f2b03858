/** An API may spell an id differently from its table. */

/** Lists the forms in which a table may store an id that the API spells as `auth_<uuid>`, `ord-17`, or without dashes. */
export function storedFormsOf(sent: string): readonly string[] {
  const bare = sent.replace(/^(?![\da-f]{8}-)(?:(?:[a-z]+[_:])+|[a-z]+-)(?=.)/i, "");
  const dashed = bare.replace(/^([\da-f]{8})([\da-f]{4})([\da-f]{4})([\da-f]{4})([\da-f]{12})$/i, "$1-$2-$3-$4-$5");
  return /\d/.test(bare) ? [...new Set([sent, bare, dashed, bare.replaceAll("-", "")])] : [sent];
}
