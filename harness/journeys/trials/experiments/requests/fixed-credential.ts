/** Reads from a stored key whether it may belong to the request's credential, if the test offers no second one. */

import { isSecretHeader } from "../../../../model/text/secret-names.ts";
import { type ChangedRow, changedRows, holds } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { keyColumnsOf, storedFormsOf } from "../../../record/stored-evidence.ts";
import { claimedIn, holdsAny, isName, ownersOf, rowsOf, tokensIn } from "./credential-rows.ts";
import { credentialsOf } from "./variants.ts";

/** Matches what may be a hash, in hexadecimal or in base64. */
const OPAQUE = /[\da-f]{16,}|(?=[\w+/-]*[a-z])(?=[\w+/-]*[A-Z])[\w+/-]{22,}/g;

/** Only a stored key rules that out: no value that identifies its row may come from the credential. */
export function mayScopeByCredential(request: JourneyRequest): boolean {
  const secrets = credentialsOf(request).filter(([name]) => isSecretHeader(name));
  if (secrets.length === 0) return false;
  const { before, settled, key = "" } = request;
  const [tokens, written] = [tokensIn(secrets), changedRows(before, settled)];
  const marks = [...tokens, ...secrets.map(([, value]) => value)].flatMap(storedFormsOf);
  marks.push(...credentialIds(tokens, request, written));
  const known = [...storedFormsOf(key), ...claimedIn(tokens).filter(isName)];
  const mayBeHash = (cell: string): boolean =>
    (known.reduce((rest, part) => rest.replaceAll(part, " "), cell).match(OPAQUE) ?? []).some(
      (text) => !holds(before, text),
    );
  return !written.some((row) => {
    const { table, after = {} } = row;
    const ofKey = keyColumnsOf(row, request);
    const identity = [table.key, table.unique].find((columns) => ofKey.some((column) => columns?.includes(column)));
    const cells = (identity ?? Object.keys(after)).flatMap((column) => after[column] ?? []);
    // Without a constraint, a hash in the row is more likely that of the payload.
    return ofKey.length > 0 && !holdsAny(cells, marks) && !(identity && cells.some(mayBeHash));
  });
}

/** The ids of the rows that hold a token and name its owner. A row that names no owner is the user. */
function credentialIds(
  tokens: readonly string[],
  { before }: JourneyRequest,
  written: readonly ChangedRow[],
): readonly string[] {
  const stored = written.flatMap((row) => (row.before ? [] : Object.values(row.after ?? {})));
  const hasReference = ownersOf(tokens, before).length > 0;
  return rowsOf(tokens, before).flatMap(({ id, row }) => {
    const copiesName = Object.values(row).some((cell) => cell && cell !== id && isName(cell) && stored.includes(cell));
    return hasReference || copiesName ? id : [];
  });
}
