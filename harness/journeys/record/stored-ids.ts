/** An API may spell an id differently from its table. */
import { withUuidDashes } from "../../model/text/ids.ts";

/** Lists the forms in which a table may store an id that the API spells as `auth_<uuid>`, `ord-17`, or without dashes. */
export function storedFormsOf(sent: string): readonly string[] {
  const bare = sent.replace(/^(?![\da-f]{8}-)(?:(?:[a-z]+[_:])+|[a-z]+-)(?=.)/i, "");
  return /\d/.test(bare) ? [...new Set([sent, bare, withUuidDashes(bare), bare.replaceAll("-", "")])] : [sent];
}
