/**
 * Lets the versions of a large table share their rows. Each version is the original rows plus its edits, so the cost of
 * an edit or a comparison depends only on the rows that differ.
 */
import type { Row } from "./store-state.ts";

export type Rows = ReadonlyMap<string, Row>;
/** A change to one row. An undefined `row` deletes it. */
export type RowEdit = readonly [id: string, row: Row | undefined];

interface Edit {
  readonly row: Row | undefined;
  /** The position of this row among the edited rows, by the time of its first edit. */
  readonly order: number;
}

export type Leaf = ReadonlyMap<string, Edit>;
/** A two-level trie of edits, indexed by the hash of the row id. An edit copies only its own branch and leaf. */
type Tree = readonly (readonly (Leaf | undefined)[] | undefined)[];

const WIDTH = 64;
/** A table up to this size is copied whole, which is as cheap as sharing its rows. */
const COPIED_ROWS_MAX = 300;
const NO_ROWS: Rows = new Map();

class LayeredRows implements Rows {
  readonly first: Rows;
  readonly tree: Tree;
  readonly size: number;
  readonly nextOrder: number;

  constructor(first: Rows, tree: Tree, size: number, nextOrder: number) {
    this.first = first;
    this.tree = tree;
    this.size = size;
    this.nextOrder = nextOrder;
  }

  get(id: string): Row | undefined {
    const edit = editIn(this.tree, id);
    return edit === undefined ? this.first.get(id) : edit.row;
  }

  has(id: string): boolean {
    return this.get(id) !== undefined;
  }

  /** Yields the original rows in their order, and then the inserted rows. */
  *entries(): MapIterator<[string, Row]> {
    const edits = new Map(editsOf(this));
    for (const [id, first] of this.first) {
      const row = edits.has(id) ? edits.get(id) : first;
      if (row !== undefined) yield [id, row];
    }
    for (const [id, row] of edits) if (row !== undefined && !this.first.has(id)) yield [id, row];
  }

  *keys(): MapIterator<string> {
    for (const [id] of this) yield id;
  }

  *values(): MapIterator<Row> {
    for (const [, row] of this) yield row;
  }

  forEach(visit: (row: Row, id: string, rows: Rows) => void): void {
    for (const [id, row] of this) visit(row, id, this);
  }

  [Symbol.iterator](): MapIterator<[string, Row]> {
    return this.entries();
  }
}

/** Applies the edits without modifying `rows`. Returns `rows` itself if they change nothing. */
export function withEdits(rows: Rows, all: Iterable<RowEdit>): Rows {
  const edits = [...new Map(all)].filter(([id, row]) => !isSameRow(row, rows.get(id)));
  if (edits.length === 0) return rows;
  if (rows.size > COPIED_ROWS_MAX) return layered(rows, edits);
  const copy = new Map(rows);
  for (const [id, row] of edits) row === undefined ? copy.delete(id) : copy.set(id, row);
  return copy;
}

/** Lists the ids of the rows that were changed, deleted, or inserted between two versions. Inserted rows come last. */
export function differingIds(from: Rows = NO_ROWS, to: Rows = NO_ROWS): readonly string[] {
  if (from === to) return [];
  const ids: string[] = [];
  if (firstOf(from) === firstOf(to)) {
    const edited = new Set([...editsBeside(from, to), ...editsBeside(to, from)].map(([id]) => id));
    const differing = [...edited].filter((id) => !isSameRow(from.get(id), to.get(id)));
    return [...differing.filter((id) => from.has(id)), ...differing.filter((id) => !from.has(id))];
  }
  for (const [id, row] of from) if (!isSameRow(row, to.get(id))) ids.push(id);
  for (const id of to.keys()) if (!from.has(id)) ids.push(id);
  return ids;
}

/** The original version of a table, which all edited versions share. */
export function firstOf(rows: Rows): Rows {
  return rows instanceof LayeredRows ? rows.first : rows;
}

/** The rows that differ from the table's original version. */
export function editsOf(rows: Rows): readonly RowEdit[] {
  return editsBeside(rows, NO_ROWS);
}

/** The table's edits, grouped into the trie leaves that later versions share. */
export function leavesOf(rows: Rows): readonly Leaf[] {
  return treeOf(rows).flatMap((branch = []) => branch.filter((leaf) => leaf !== undefined));
}

export function isSameRow(row: Row | undefined, other: Row | undefined): boolean {
  if (row === other || row === undefined || other === undefined) return row === other;
  const columns = Object.keys(row);
  return columns.length === Object.keys(other).length && columns.every((column) => row[column] === other[column]);
}

function layered(rows: Rows, edits: readonly RowEdit[]): Rows {
  const [first, old] = [firstOf(rows), treeOf(rows)];
  const tree = [...old];
  let [size, nextOrder] = [rows.size, rows instanceof LayeredRows ? rows.nextOrder : 0];
  for (const [id, row] of edits) {
    const [high, low] = digitsOf(id);
    const branch = (tree[high] === old[high] ? [...(old[high] ?? [])] : tree[high]) as (Leaf | undefined)[];
    const leaf = (branch[low] === old[high]?.[low] ? new Map(branch[low]) : branch[low]) as Map<string, Edit>;
    [tree[high], branch[low]] = [branch, leaf];
    size += Number(row !== undefined) - Number(rows.has(id));
    if (isSameRow(row, first.get(id))) leaf.delete(id);
    else leaf.set(id, { row, order: leaf.get(id)?.order ?? nextOrder++ });
  }
  const isEdited = tree.some((branch) => branch?.some((leaf) => leaf?.size));
  return isEdited ? new LayeredRows(first, tree, size, nextOrder) : first;
}

/** Lists the edits of `rows` in order, skipping the trie leaves that it shares with `other`. */
function editsBeside(rows: Rows, other: Rows): readonly RowEdit[] {
  const theirs = treeOf(other);
  const found: (readonly [string, Edit])[] = [];
  for (const [high, branch = []] of treeOf(rows).entries())
    if (branch !== theirs[high])
      for (const [low, leaf = []] of branch.entries())
        if (leaf !== theirs[high]?.[low]) for (const one of leaf) found.push(one);
  return found.sort(([, a], [, b]) => a.order - b.order).map(([id, { row }]) => [id, row]);
}

function treeOf(rows: Rows): Tree {
  return rows instanceof LayeredRows ? rows.tree : [];
}

function editIn(tree: Tree, id: string): Edit | undefined {
  const [high, low] = digitsOf(id);
  return tree[high]?.[low]?.get(id);
}

function digitsOf(id: string): readonly [number, number] {
  const hash = hashOf(id, 0, id.length);
  return [hash % WIDTH, Math.floor(hash / WIDTH) % WIDTH];
}

/** FNV-1a of a part of a text, with its high bits mixed into the low ones. */
export function hashOf(text: string, from: number, to: number): number {
  let hash = 0x811c9dc5;
  for (let at = from; at < to; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash ^ (hash >>> 15)) >>> 0;
}
