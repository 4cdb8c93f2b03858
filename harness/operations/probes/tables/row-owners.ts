/**
 * Assigns row changes to operations. A change can name an operation in four ways, strongest first: by its marker, by
 * its key or an id, by a row of its setup, or by a row that it inserted. If a transaction names one operation, all its
 * changes belong to that operation. Time is used only to rule out operations that had not begun. The judge assigns the
 * remaining changes to time windows.
 */
import { onceFor } from "../../../core/once-for.ts";
import { REDIS_TABLE } from "../../../model/run/writes.ts";
import {
  type Commit,
  identityOf,
  idIn,
  type OwnedChange,
  type RowChange,
  type Values,
} from "../../../service/stores/changes/change-log.ts";
import { idsIn, type OperationNames } from "../../../service/stores/changes/operation-names.ts";

/** The values in a changed row that may link it to an operation. */
interface Mentions {
  readonly markers: readonly string[];
  readonly ids: readonly string[];
  /** The `ids`, the rows that this row refers to, and its own identity. */
  readonly rows: readonly string[];
  /** The markers and ids that the row already had before an update. They may belong to an earlier operation. */
  readonly kept: readonly string[];
}

/** The candidate operations for a change: one list for each kind of evidence, strongest first. */
type Votes = readonly (readonly string[])[];

/**
 * Returns the changes by operation marker. `given` has the owners of the rows that setups returned, keyed by `idIn`.
 */
export function changesByOperation(
  commits: readonly Commit[],
  names: OperationNames,
  given: ReadonlyMap<string, string | null>,
): ReadonlyMap<string, readonly OwnedChange[]> {
  // The first pass finds shared rows, such as a customer that one operation inserts and later ones use. The second pass
  // ignores them as evidence.
  const shared = new Set<string>();
  const first = new RowOwners(names, given, shared).over(commits);
  return shared.size === 0 ? first : new RowOwners(names, given, shared).over(commits);
}

/**
 * Attributes changes to operations in one pass over a change log. `over` can be called repeatedly with further commits.
 */
export class RowOwners {
  readonly #names: OperationNames;
  readonly #shared: Set<string>;
  readonly #given: ReadonlyMap<string, string | null>;
  readonly #owners: Map<string, string>;
  readonly #mayOwn: (table: string) => boolean;
  /**
   * The Redis keys whose write belonged to no operation. If Redis loses such a key, the operation that recreates it
   * does not become its owner.
   */
  readonly #common = new Set<string>();
  #owned = new Map<string, OwnedChange[]>();

  /**
   * If `mayOwn` accepts a table, its rows belong to the operation that inserted them, until they turn out to be shared.
   */
  constructor(
    names: OperationNames,
    given: ReadonlyMap<string, string | null>,
    shared: Set<string>,
    mayOwn: (table: string) => boolean = () => true,
  ) {
    this.#mayOwn = mayOwn;
    this.#names = names;
    this.#shared = shared;
    this.#given = given;
    this.#owners = new Map([...given].flatMap(([row, owner]) => (owner === null ? [] : [[row, owner]])));
  }

  over(commits: readonly Commit[]): ReadonlyMap<string, readonly OwnedChange[]> {
    this.#owned = new Map();
    for (const commit of commits) {
      // Ignore deletes when attributing a transaction, because a cleanup can delete the rows of any operation.
      const votes = commit.changes.flatMap((change) =>
        change.kind === "delete" ? [] : [this.#votesOf(change, commit)],
      );
      const ofAll = commit.isMerged ? undefined : winnerOf(votes);
      const moved = this.#deletedInBatch(commit);
      for (const change of commit.changes) {
        const isBack = moved.size > 0 && change.kind === "insert";
        const former = isBack ? moved.get(identityOf(change.table, change.after ?? {})) : undefined;
        const owner = former ?? this.#ownerOf(change, commit, ofAll);
        if (owner !== undefined) this.#add(owner, change, commit);
        if (change.table.name.startsWith(REDIS_TABLE)) this.#noteKey(change, owner);
      }
    }
    return this.#owned;
  }

  forget(isOld: (reference: string) => boolean): void {
    this.#common.clear();
    for (const [row, owner] of this.#owners) if (isOld(owner) && this.#owners.delete(row)) this.#shared.delete(row);
  }

  /**
   * Returns the owners of the deleted rows if there are several owners. A queue may delete a failed batch of jobs, and
   * reinsert each with the error of one of them.
   */
  #deletedInBatch({ changes }: Commit): ReadonlyMap<string, string> {
    const owners = new Map<string, string>();
    for (const { kind, table, before } of changes) {
      const row = kind === "delete" ? identityOf(table, before ?? {}) : undefined;
      const owner = row === undefined ? undefined : this.#owners.get(row);
      if (row !== undefined && owner !== undefined) owners.set(row, owner);
    }
    if (new Set(owners.values()).size < 2) owners.clear();
    return owners;
  }

  #noteKey({ table, before, after }: RowChange, owner: string | undefined): void {
    const row = identityOf(table, after ?? before ?? {});
    if (after === null) this.#common.delete(row);
    else if (owner === undefined) this.#common.add(row);
    else if (this.#common.has(row)) this.#owners.delete(row);
  }

  /** A delete belongs to the operation that inserted the row, or else to the operation of its transaction. */
  #ownerOf(change: RowChange, commit: Commit, ofAll: string | undefined): string | undefined {
    if (change.kind !== "delete") return ofAll ?? winnerOf([this.#votesOf(change, commit)]);
    return this.#owners.get(identityOf(change.table, change.before ?? {})) ?? ofAll;
  }

  #votesOf(change: RowChange, { atMs }: Commit): Votes {
    const { markers, ids, rows, kept } = mentionsOf(change, this.#names);
    const named = (list: readonly string[]): string[] =>
      list.flatMap((id) => this.#names.ownerOf(id) ?? []).filter((owner) => this.#names.hadBegun(owner, atMs));
    const ofRows = rows.flatMap((row) => (this.#shared.has(row) ? [] : (this.#owners.get(row) ?? [])));
    // An operation's own resource is stronger evidence than other rows, because the first operation may insert a
    // balance that all later ones update.
    const ofResources = [
      ...named(ownIdsOf(change, change.after ?? {})),
      ...rows.flatMap((row) => (this.#shared.has(row) ? [] : (this.#given.get(row) ?? []))),
    ];
    return [markers, named(ids), ofResources, ofRows, kept.flatMap((id) => this.#names.markersIn(id)), named(kept)];
  }

  #add(owner: string, change: RowChange, commit: Commit): void {
    const { table, after } = change;
    let isLinked = false;
    if (after !== null) {
      const own = [identityOf(table, after), ...ownIdsOf(change, after)];
      for (const row of mentionsOf(change, this.#names).rows) {
        const known = this.#owners.get(row);
        if (known !== undefined && known !== owner) this.#shared.add(row);
        isLinked ||= known === owner && !own.includes(row) && !this.#shared.has(row);
      }
      // Register a row without a primary key again after an update, because its identity consists of all its values.
      const isNew = change.kind === "insert" || table.primaryKey.length === 0;
      if (isNew && this.#mayOwn(table.name)) for (const id of own) this.#owners.set(id, owner);
    }
    const changes = this.#owned.get(owner) ?? [];
    this.#owned.set(owner, changes);
    changes.push({ change, commit, isLinked });
  }
}

/**
 * Returns the operation that the strongest available evidence points to, or undefined if rows disagree. A row that
 * points to two operations is ignored at that strength.
 */
function winnerOf(votes: readonly Votes[]): string | undefined {
  for (let strength = 0; strength < (votes[0]?.length ?? 0); strength += 1) {
    let winner: string | undefined;
    for (const { [strength]: named = [] } of votes) {
      const [first] = named;
      if (first === undefined || named.some((one) => one !== first)) continue;
      if (winner !== undefined && winner !== first) return undefined;
      winner = first;
    }
    if (winner !== undefined) return winner;
  }
  return undefined;
}

/** Returns the long ids in a row's primary key. They identify the row wherever they appear, even inside JSON. */
function ownIdsOf({ table: { primaryKey } }: RowChange, values: Values): readonly string[] {
  return primaryKey.length === 1 ? primaryKey.flatMap((column) => idsIn(values[column] ?? "")) : [];
}

const mentionsOf = onceFor((change: RowChange, names: OperationNames): Mentions => {
  const { table, before, after } = change;
  const [markers, ids, rows, kept]: [string[], string[], string[], string[]] = [[], [], [], []];
  for (const [column, text] of Object.entries(after ?? {})) {
    if (text === null || table.columns[column] === "time") continue;
    const other = table.references[column];
    if (other !== undefined) rows.push(idIn(other, text));
    const found = idsIn(text);
    if (found.length === 0) continue;
    const old = before?.[column] ?? "";
    if (old === text) kept.push(...found);
    else {
      // Count only new ids, because a growing document still contains the ids of earlier operations.
      const earlier = new Set([...idsIn(old), ...names.markersIn(old)]);
      for (const id of found) (earlier.has(id) ? kept : ids).push(id);
      markers.push(...names.markersIn(text).filter((marker) => !earlier.has(marker)));
    }
  }
  if (change.kind === "update" && after !== null) rows.push(identityOf(table, before ?? after));
  return { markers, ids, rows: [...rows, ...ids], kept };
});
