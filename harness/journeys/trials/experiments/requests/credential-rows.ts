/** Reads from the stored rows whether two credentials belong to one user, whatever the names of the columns. */

import { isMap } from "../../../../core/json.ts";
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { TableState } from "../../../../model/run/store-state.ts";
import { mayNameId } from "../../../../model/text/ids.ts";
import { claimsIn } from "../../../../model/text/jwt.ts";
import { isSecretField } from "../../../../model/text/secret-names.ts";
import { type ChangedRow, type Checkpoint, changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { idColumnsOf, LONG_ID_CHARACTERS } from "../../../play/state/references.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { storedFormsOf } from "../../../record/stored-evidence.ts";
import type { Issue } from "./issuers.ts";
import { credentialsOf } from "./variants.ts";

/**
 * Whose a new credential is. `shared`: its effect has the first one's owner, but also refers to something that was
 * created with the credential. That may be a session of one user, or a new member of one team.
 */
export type Ownership = "same" | "shared" | "other" | "unknown";

interface Recorded {
  readonly request: JourneyRequest;
  readonly all: readonly JourneyRequest[];
  /** The tables that only record keys and tries. */
  readonly records: readonly string[];
}

/** The request, sent with the new credential `values`. The issuer was repeated just `before` it. */
interface Repeat extends Pick<JourneyRequest, "before" | "settled"> {
  readonly values: readonly string[];
}

/** Whether the rows of both credentials refer to the same owners, and a new row of `one` refers to such an owner. */
export function storesOwnerOfBoth(one: JourneyRequest, other: JourneyRequest, records: readonly string[]): boolean {
  const [ours, theirs] = [ownersOf(tokensOf(one), one.before), ownersOf(tokensOf(other), one.before)];
  if (ours.length === 0 || String(ours) !== String(theirs)) return false;
  const tables = [...tablesIn(one.before).values()];
  const rows = changedRows(one.before, one.settled).filter(({ before, place }) => !before && !records.includes(place));
  return rows.some(({ table, after = {} }) =>
    Object.entries(after).some(
      ([column, cell]) => cell !== null && ours.includes(cell) && isReference(tables, table, column, cell),
    ),
  );
}

/** Compares the effect of the recorded request with that of its repeat under a new credential. */
export function ownershipOf({ request, all, records }: Recorded, issue: Issue, repeat: Repeat): Ownership {
  const old = issue.tokens.map(({ value }) => value);
  const tokens = [...old, ...repeat.values].flatMap(storedFormsOf);
  const issued = changedRows(request.before, repeat.before).filter(({ before }) => !before);
  // A request may also update the row of its credential, which always names the owner.
  const isEffect = (row: ChangedRow): boolean =>
    !records.includes(row.place) && !(row.before && holdsAny(cellsIn([row]), tokens));
  const [wrote, writes] = [changedRows(request.before, request.settled), changedRows(repeat.before, repeat.settled)];
  const [first, second] = [cellsIn(wrote.filter(isEffect)), cellsIn(writes.filter(isEffect))];

  const [claimed, claims] = [claimedIn(old), claimedIn(repeat.values)];
  const newIds = [
    ...issued.flatMap((row) => idColumnsOf(row).flatMap((column) => row.after?.[column] ?? [])),
    ...claims.filter((claim) => !isNumeric(claim) && !claimed.includes(claim)),
  ].filter((id) => !holdsAny([id], tokens) && !first.includes(id));
  const references = ownersOf(repeat.values, repeat.before);
  // A foreign key to the credential makes its row an account, and not a mere means to sign in.
  const isAccount = writes.some(
    (row) =>
      isEffect(row) &&
      Object.entries(row.after ?? {}).some(
        ([column, cell]) => cell !== null && tokens.includes(cell) && isForeignKey(row.table, column),
      ),
  );
  const hasNewOwner = isAccount || holdsAny([...second, ...references], newIds);

  const named = namedBy(issue.issuer, holdsAny(second, tokens) ? all : undefined);
  const sent = [...fieldsOf(request.request).values()];
  const owners = [...references, ...named, ...claims].filter((owner) => !sent.includes(owner));
  if (owners.some((owner) => first.includes(owner) && second.includes(owner))) return hasNewOwner ? "shared" : "same";
  if (hasNewOwner) return "other";
  // An effect may name no owner that we know. A secret still shows that the issuer has checked who asks.
  const hasSecret = [...fieldsOf(issue.issuer.request).keys()].some((name) => isSecretField(name.replace(/.*\//, "")));
  return hasSecret && !holdsAny(cellsIn(writes), newIds) ? "same" : "unknown";
}

/**
 * The values with which an issuer may name an owner. If the effect stores the credential, that may be its only owner.
 * The caller then gives the `recording`, and one of several values counts only if it sets this call apart from another.
 */
function namedBy(issuer: JourneyRequest, recording?: readonly JourneyRequest[]): readonly string[] {
  const valuesOf = ({ request, route }: JourneyRequest): readonly string[] => [
    ...[...fieldsOf(request)].flatMap(([pointer, value]) => (mayNameId(pointer) || isName(value) ? value : [])),
    ...request.path
      .replace(/\?.*/s, "")
      .split("/")
      .filter((_, at) => route.split("/")[at]?.startsWith(":")),
  ];
  const values = valuesOf(issuer);
  if (recording === undefined || values.length === 1) return values;
  const others = recording.filter(({ route }) => route === issuer.route).map(valuesOf);
  return values.filter((value) => others.some((theirs) => !theirs.includes(value)));
}

export function isName(value: string): boolean {
  return !isNumeric(value) && !["", "true", "false", "null"].includes(value);
}

export function claimedIn(tokens: readonly string[]): readonly string[] {
  return claimsIn(String(tokens)).flatMap((claims) => (isMap(claims) ? Object.values(claims).map(String) : []));
}

/** The cells of these rows, without the numbers that a table gives its own rows. */
function cellsIn(rows: readonly ChangedRow[]): readonly string[] {
  return rows.flatMap(({ table, before, after = {} }) =>
    Object.entries(after).flatMap(([column, cell]) =>
      cell === null || (!before && table.key.join() === column && isNumeric(cell)) ? [] : cell,
    ),
  );
}

export function holdsAny(cells: readonly string[], values: readonly string[]): boolean {
  return values.some((value) =>
    cells.some((cell) => (value.length >= LONG_ID_CHARACTERS ? cell.includes(value) : cell === value)),
  );
}

function tokensOf(request: JourneyRequest): readonly string[] {
  return tokensIn(credentialsOf(request));
}

export function tokensIn(credentials: ReturnType<typeof credentialsOf>): readonly string[] {
  const words = credentials.flatMap(([, value]) => value.split(/[\s;]+|=(?=[^=])/));
  return words.filter((word) => word.length >= LONG_ID_CHARACTERS);
}

/** The rows that hold one of the tokens, or its hash. */
export function rowsOf(tokens: readonly string[], checkpoint: Checkpoint) {
  const stored = new Set(tokens.flatMap(storedFormsOf));
  return [...tablesIn(checkpoint).values()].flatMap((table) =>
    [...table.rows].flatMap(([id, row]) =>
      Object.values(row).some((cell) => cell !== null && stored.has(cell)) ? { table, id, row } : [],
    ),
  );
}

/** The references in the rows that hold one of the tokens. */
export function ownersOf(tokens: readonly string[], checkpoint: Checkpoint): readonly string[] {
  const tables = [...tablesIn(checkpoint).values()];
  return rowsOf(tokens, checkpoint).flatMap(({ table, row }) =>
    Object.entries(row).flatMap(([column, cell]) =>
      cell !== null && isReference(tables, table, column, cell) ? cell : [],
    ),
  );
}

/** A number is the id of some row by chance, so it counts only in a foreign key. */
function isReference(tables: readonly TableState[], table: TableState, column: string, cell: string): boolean {
  if (table.key.includes(column)) return false;
  return isForeignKey(table, column) || (!isNumeric(cell) && tables.some(({ rows }) => rows.has(cell)));
}

function isForeignKey({ key, types = {} }: TableState, column: string): boolean {
  return types[column] === "id" && !key.includes(column);
}
