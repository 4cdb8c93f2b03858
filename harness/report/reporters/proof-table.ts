/**
 * Describes the self-check of a run or a load test: one block per operation, and one row per table, column, or route.
 */

import { grouped } from "../../core/grouped.ts";
import { isJoined } from "../parts/report-parts.ts";
import type { ProofRow } from "../proof.ts";
import type { Report } from "../report.ts";
import { isKeylessKind } from "../reported-action.ts";
import { resultOf } from "./failures/known-text.ts";

export interface ProofBlock {
  /** The block's heading, such as `writes of pay`. */
  readonly heading: string;
  readonly rows: readonly PlaceRow[];
  /** If true, rows are merged only when they have the same `excuse` (the reason why a wrong write is tolerated). */
  readonly keepsExcuses?: boolean;
}

export type PlaceRow = Pick<ProofRow, "name" | "amount" | "second" | "missing" | "excuse">;

export const PROOF_COLUMNS = ["a second one", "a missing one"] as const;

/** The number of named rows that fit on the first screen. Rows with `?` are shown in addition. */
const NAMED_ROWS_MAX = 6;
const BLOCKS_MAX = 3;

const WORDS = { fails: "would fail", asks: "would ask", passes: "? would pass", untried: "? not tried" };

type Groups = readonly { readonly name: string; readonly kind?: keyof typeof SUBJECTS | undefined }[];

const SUBJECTS = {
  same: "the group ",
  inOrder: "the group ",
  once: "",
  scheduled: "one run of ",
  journey: "",
  race: "the race ",
};

/** Groups the rows by operation or group. A name that is not in `groups` is an operation. */
export function proofBlocks(rows: readonly ProofRow[], groups: Groups = []): readonly ProofBlock[] {
  return [...grouped(rows, ({ operation }) => operation)].map(([operation, rows]) => {
    const group = groups.find(({ name }) => name === operation);
    const kind = group?.kind ?? "same";
    const heading = `writes of ${group === undefined ? "" : SUBJECTS[kind]}${operation}`;
    return { heading, rows, keepsExcuses: isKeylessKind(kind) };
  });
}

/** Empty for a failed run, which shows its causes instead. */
export function proofOfRun(report: Report): readonly ProofBlock[] {
  if (resultOf(report) === "fail") return [];
  if (!isJoined(report)) return blocksOfPart(report);
  return report.parts.flatMap((part) => {
    const { proof = [] } = part.report;
    if (part.name !== "deliveries") return blocksOfPart(part.report);
    return proofBlocks(proof.map((row) => ({ ...row, operation: `a delivery of ${row.operation}` })));
  });
}

function blocksOfPart({ proof = [], watched }: Report): readonly ProofBlock[] {
  return proofBlocks(proof, watched?.groups);
}

/** Whether the run failed to show that it would notice a defect here. */
export function isUnproved({ second, missing }: PlaceRow): boolean {
  return [second, missing].some((result) => result === "passes" || result === "untried");
}

export interface ProofCell {
  readonly result: PlaceRow["second"];
  readonly text: string;
}

export function placeText({ name, amount }: PlaceRow): string {
  return amount === undefined ? name : `${name}, ${amount}`;
}

/** Returns the cells for a duplicate and a missing write, or a single cell if both are tolerated (`excused`). */
export function proofCells({ second, missing, excuse = "excused" }: PlaceRow): readonly ProofCell[] {
  const results = second === "excused" && missing === "excused" ? [second] : [second, missing];
  return results.map((result) => ({ result, text: result === "excused" ? excuse : WORDS[result] }));
}

/**
 * Shortens the table by merging further places with equal results into a count. An unproved place always keeps its row
 * and its block.
 */
export function foldedProof(blocks: readonly ProofBlock[]): readonly ProofBlock[] {
  const further = blocks.slice(BLOCKS_MAX).filter(({ rows }) => !rows.some(isUnproved));
  const joined = further.length > 1 ? further : [];
  const kept = blocks.filter((block) => !joined.includes(block));
  const namedMax = Math.ceil(NAMED_ROWS_MAX / kept.length);
  const named = kept.map(({ heading, rows, keepsExcuses }) => {
    const rest = rows.filter((row) => !isUnproved(row)).slice(namedMax);
    return {
      heading,
      rows: [...rows.filter((row) => !rest.includes(row)), ...countedRows(rest, "more places", keepsExcuses)],
    };
  });
  if (joined.length === 0) return named;
  const rows = joined.flatMap((block) => block.rows);
  const keepsExcuses = joined.every((block) => block.keepsExcuses);
  return [...named, { heading: `writes of ${joined.length} others`, rows: countedRows(rows, "places", keepsExcuses) }];
}

export function isFolded(blocks: readonly ProofBlock[]): boolean {
  const places = blocks.flatMap(({ rows }) => rows);
  return foldedProof(blocks).some((block, index) => {
    return block.heading !== blocks[index]?.heading || block.rows.some((row) => !places.includes(row));
  });
}

function countedRows(rows: readonly PlaceRow[], noun: string, keepsExcuses = false): readonly PlaceRow[] {
  const resultsOf = ({ second, missing, excuse }: PlaceRow): string => `${second} ${missing} ${keepsExcuses && excuse}`;
  return [...grouped(rows, resultsOf).values()].flatMap((alike) => {
    const [first] = alike;
    if (alike.length === 1) return alike;
    const excuse = alike.every((row) => row.excuse === first.excuse) ? first.excuse : "excused in several ways";
    return { name: `${alike.length} ${noun}`, second: first.second, missing: first.missing, excuse };
  });
}
