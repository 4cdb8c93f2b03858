/**
 * Finds the requests that may race. Two requests conflict if one writes what the other reads or writes. All rows of a
 * table count as one here, because a request can be changed to use any of them. Experiments then show whether the two
 * requests really use the same row.
 */

import { baseNameOf, isInRedis } from "../../../../model/run/writes.ts";
import { setClauseOf, upsertClauseOf } from "../../../../model/text/sql.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { hasQuery, hidesReads } from "../../../plans/route-plans.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { Recording, UsedRow } from "./recording.ts";

/**
 * The kinds of conflicts, the closest first.
 *
 * - `column`: both write one column of a row.
 * - `job`: one writes what the job of the other reads.
 * - `row`: both write one row in another way.
 * - `mutual`: each reads what the other writes, or both are about one object.
 * - `read`: only one reads what the other writes.
 */
export const CONFLICT_KINDS = ["column", "job", "row", "mutual", "read"] as const;

export interface Side {
  readonly request: JourneyRequest;
  readonly row: UsedRow | undefined;
}

export interface Conflict {
  readonly kind: (typeof CONFLICT_KINDS)[number];
  /** The two requests that conflict. If `kind` is `job`, the request that starts the background job comes first. */
  readonly sides: readonly [Side, Side];
}

export interface ConflictFacts {
  readonly recording: Recording;
  /** Whether a table or a column holds business data. False for logs, caches, idempotency keys, and ignored data. */
  isEffect(place: string, column?: string): boolean;
  isPolled(table: string): boolean;
}

const VALUE = String.raw`(?:\$\d+|\?)`;
const INCREMENT = new RegExp(String.raw`^update \S+ set (\w+) ?= ?\1 ?[+-] ?${VALUE} where (?!\1\b)\w+ ?= ?${VALUE}$`);
const PLAIN_INSERT = /^insert (?!.*\b(select|conflict|duplicate)\b)/;

/** Lists the conflicts between two requests. Pass one request twice to check, for example, two separate purchases. */
export function conflictsBetween(
  one: JourneyRequest,
  other: JourneyRequest,
  facts: ConflictFacts,
): readonly Conflict[] {
  const rowsOf = (request: JourneyRequest) =>
    facts.recording.rowsOf(request).filter((row) => facts.isEffect(row.place));
  const isSame = ([ours, theirs]: readonly [UsedRow, UsedRow]): boolean => isSameRow(ours, theirs);
  const rows = rowsOf(one)
    .flatMap((ours) =>
      rowsOf(other).flatMap((theirs) => (ours.place === theirs.place ? [[ours, theirs] as const] : [])),
    )
    .filter((pair) => pair.every(({ before }) => before) || (isSame(pair) && one !== other))
    .sort((first, second) => Number(isSame(second)) - Number(isSame(first)));
  const on = (kind: Conflict["kind"], [ours, theirs]: readonly UsedRow[] = rows[0] ?? []): Conflict => ({
    kind,
    sides: [
      { request: one, row: ours },
      { request: other, row: theirs },
    ],
  });
  const ofWrites = new Map<string, Conflict>();
  for (const pair of rows) {
    const [ours, theirs] = [columnsOf(one, pair[0], facts), columnsOf(other, pair[1], facts)];
    if (ours.length === 0 || theirs.length === 0) continue;
    const { place } = pair[0];
    // If the row already exists, an upsert writes only the columns in its `do update` clause.
    const [own, their] = [
      ours.filter((column) => pair[0].before || upserts(one, place, column)),
      theirs.filter((column) => pair[1].before || upserts(other, place, column)),
    ];
    const isShared =
      own.length > 0 &&
      their.length > 0 &&
      (own.some((column) => their.includes(column) || sets(other, place, column)) ||
        their.some((column) => sets(one, place, column)));
    // Keep one conflict for each way in which a row changes. A transfer lowers one account and raises another, which
    // needs two races. A cart lowers three stocks in the same way, which needs only one.
    const ways = [wayOf(pair[0], ours), wayOf(pair[1], theirs)];
    const id = `${place} ${one === other ? ways.sort() : ways}`;
    if (!ofWrites.has(id)) ofWrites.set(id, on(isShared ? "column" : "row", pair));
  }
  const written = [...ofWrites.values()].flatMap(({ kind, sides }) => (kind === "column" ? sides[0].row?.place : []));
  const reads = (reader: JourneyRequest, { changes }: JourneyRequest): boolean =>
    changes
      .filter(({ kind }) => kind !== "call" || reader.dependencies.length > 0)
      .some(({ place }) => facts.isEffect(place) && !written.includes(place) && mayDependOn(reader, place));
  const areOfOneObject =
    (ofWrites.size === 0 && rows.some((pair) => pair.every(({ before }) => before))) ||
    (one.onceBy === "event" && other.onceBy === "event");
  const isMutual = one === other || areOfOneObject || (reads(one, other) && reads(other, one));
  const job = on("job");
  return [
    ...ofWrites.values(),
    ...(writesInputOfJob(other, one, facts) ? [job] : []),
    ...(one !== other && writesInputOfJob(one, other, facts) ? [mirrored(job)] : []),
    ...(isMutual ? [on("mutual")] : reads(one, other) || reads(other, one) ? [on("read")] : []),
  ].sort((first, second) => CONFLICT_KINDS.indexOf(first.kind) - CONFLICT_KINDS.indexOf(second.kind));
}

export function mirrored({ kind, sides: [one, other] }: Conflict): Conflict {
  return { kind, sides: [other, one] };
}

/** Whether each request only adds to one number and inserts rows, and reads no table that the other writes. */
export function commute(one: JourneyRequest, other: JourneyRequest): boolean {
  const textOf = ({ at }: ObservedStep): string => at.statement?.name ?? "";
  const isBlind = ({ steps, reads, changes }: JourneyRequest, rival: JourneyRequest): boolean => {
    const effects = steps.filter(({ at }) => at.kind !== "read" && at.kind !== "commit");
    const [update, ...more] = effects.filter((step) => !PLAIN_INSERT.test(textOf(step)));
    // Each changed table must appear in a statement. If one does not, a trigger or a stored function has changed it,
    // and that code may read any table.
    const isPlain = changes.every(({ place }) => effects.some(({ tables }) => tables.includes(baseNameOf(place))));
    const readsRival =
      reads.includes("*") ||
      steps.some(hidesReads) ||
      rival.changes.some(({ place }) => reads.includes(baseNameOf(place)));
    return isPlain && !readsRival && more.length === 0 && update !== undefined && INCREMENT.test(textOf(update));
  };
  return isBlind(one, other) && isBlind(other, one);
}

export function isSameRow(one: UsedRow, other: UsedRow): boolean {
  return one.place === other.place && one.id === other.id && one.creator === other.creator;
}

/** Whether a request may read this table. If none of its statements is visible, as with SQLite, it may read any. */
export function mayRead({ reads, steps }: JourneyRequest, place: string): boolean {
  const read = [...reads, ...steps.filter((one) => !one.at.isLate && hasQuery(one)).flatMap(({ tables }) => tables)];
  return read.includes(baseNameOf(place)) || steps.every(({ at }) => at.kind === "call" || at.kind === "lookup");
}

/**
 * Whether `reader` reads the data of `writer` in one statement, and `writer` commits that data all at once.
 * The reader then sees all of the change or none of it, so their race cannot go wrong.
 */
export function seesInOneLook(
  reader: JourneyRequest,
  writer: JourneyRequest,
  isEffect: ConflictFacts["isEffect"],
): boolean {
  const places = writer.changes.flatMap(({ place }) => (isEffect(place) ? place : []));
  const looks = reader.steps.filter((step) => places.some((place) => mayLookAt(step, place)));
  const seen = places.filter((place) => looks.some((step) => mayLookAt(step, place))).map(baseNameOf);
  const commits = writer.steps.filter(({ commits = [] }) => commits.some((one) => one === "*" || seen.includes(one)));
  return looks.length === 1 && commits.length === 1;
}

export function mayDependOn(reader: JourneyRequest, place: string): boolean {
  return mayRead(reader, place) || reader.steps.some((step) => !step.at.isLate && mayLookAt(step, place));
}

/** Whether a statement may read this table, even through an update's condition, a view, a trigger, or a function. */
function mayLookAt({ at, tables, unnamed = [] }: ObservedStep, place: string): boolean {
  if (isInRedis({ table: place })) return at.kind === "read" && tables.includes("*") && unnamed.length === 0;
  const read = PLAIN_INSERT.test(at.statement?.name ?? "") ? unnamed : [...tables, ...unnamed];
  return read.includes(baseNameOf(place)) || unnamed.includes("*");
}

function columnsOf({ changes }: JourneyRequest, row: UsedRow, { isEffect }: ConflictFacts): readonly string[] {
  const { place, before, after } = row;
  const own = changes.filter((change) => change.place === place);
  if (own.length === 0) return [];
  if (before === undefined || after === undefined) return Object.keys({ ...before, ...after });
  const compared = own.flatMap(({ was = {} }) => Object.keys(was).map((column) => column.replace(/\/.*/, "")));
  return [...new Set(compared)].filter((column) => before[column] !== after[column] && isEffect(place, column));
}

/** Whether an update of the request sets this column, even to its old value, as when an ORM saves a whole row. */
export function sets({ steps }: Pick<JourneyRequest, "steps">, place: string, column: string): boolean {
  return steps.some(({ at, tables }) => {
    const list = setClauseOf(at.statement?.name ?? "");
    return tables.includes(baseNameOf(place)) && list.match(/\w+(?= ?=)/g)?.includes(column.toLowerCase());
  });
}

/** Whether an insert of the request updates the row if it exists. With `column`, that update must name it. */
export function upserts({ steps }: JourneyRequest, place: string, column?: string): boolean {
  return steps.some(({ at, tables }) => {
    const list = upsertClauseOf(at.statement?.name ?? "");
    const namesColumn = column === undefined || list?.includes(column.toLowerCase());
    return tables.includes(baseNameOf(place)) && list !== undefined && namesColumn;
  });
}

function wayOf({ before, after }: UsedRow, columns: readonly string[]): string {
  return columns.map((column) => `${column} ${Number(after?.[column]) > Number(before?.[column])}`).join();
}

/**
 * Whether `writer` changes data that the other request's background job uses.
 * An insert into a job queue does not count, because it starts a separate job.
 */
function writesInputOfJob(writer: JourneyRequest, { steps }: JourneyRequest, facts: ConflictFacts): boolean {
  const job = steps.filter(({ at }) => at.isLate && !PLAIN_INSERT.test(at.statement?.name ?? ""));
  return writer.changes.some(({ place, kind }) => {
    const table = baseNameOf(place);
    const isWritten = writer.steps.some(
      ({ at, tables }) => !at.isLate && at.kind === "write" && tables.includes(table),
    );
    const isRead = job.some(({ at, tables }) => tables.includes(table) && (kind !== "insert" || at.kind === "read"));
    return isWritten && isRead && facts.isEffect(place) && (kind !== "insert" || !facts.isPolled(table));
  });
}
