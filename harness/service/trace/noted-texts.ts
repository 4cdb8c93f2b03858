/** Converts the line hook's records ("notes") to the statement texts that traces use, so that both can be matched. */
import { grouped } from "../../core/grouped.ts";
import type { Source } from "../../core/source-line.ts";
import type { TracedStatement } from "../../model/run/trace.ts";
import type { LineNote } from "../hooks/line-notes.ts";
import type { Statement } from "../store-proxy/statement.ts";
import { redisCommandReader } from "../stores/redis-commands.ts";
import { sqlStatements } from "../stores/sql-statements.ts";
import { described, isTold } from "./statement-listener.ts";

export interface Sent {
  /** The statement's text as in a trace, or the method and path of a call. */
  readonly text: string;
  readonly writes: readonly string[];
  /** Empty if no source line in the project is known. */
  readonly source: Source;
}

export interface NotedSent extends Sent, Pick<TracedStatement, "kind" | "reads"> {
  readonly note: SentNote;
  /** False for a statement that traces omit, such as a setting. */
  readonly isTold: boolean;
}

type SentNote = Exclude<LineNote, { kind: "rows" }>;

/** Each returned `source` has all stack frames of its note, unfiltered. */
export function notedTexts(notes: readonly LineNote[], redact: (text: string) => string): readonly NotedSent[] {
  const readers = new Map([...new Set(notes.map(({ pid }) => pid))].map((pid) => [pid, redisCommandReader()]));
  return withFetchedRows(notes).flatMap((note): readonly NotedSent[] => {
    const sent = { note, source: note.frames };
    const all = (statements: readonly Statement[], identity: string) =>
      statements.map((one) => ({ ...sent, isTold: isTold(one), ...described(one, identity, redact) }));
    if (note.kind === "redis") return all(readers.get(note.pid)?.(note.text).filter(isTold) ?? [], "");
    if (note.kind !== "call") return all(sqlStatements(note.kind, note.text), note.text);
    const text = note.text.replace(/ \w+:\/\/[^/]*/, " ").replace(/\?.*/, "");
    return [{ ...sent, text, isTold: true, kind: "none", reads: [], writes: [] }];
  });
}

function withFetchedRows(notes: readonly LineNote[]): readonly SentNote[] {
  const idOf = ({ pid, at }: LineNote): string => `${pid} ${at}`;
  const fetches = grouped(
    notes.filter((note) => note.kind === "rows"),
    idOf,
  );
  return notes.flatMap((note): SentNote | [] => {
    if (note.kind !== "sqlite") return note.kind === "rows" ? [] : note;
    return { ...note, rows: fetches.get(idOf(note))?.reduce((sum, { rows }) => sum + rows, 0) ?? note.rows };
  });
}
