/**
 * Finds responses that contain the id of a row that was never committed. The sample requests show which response field
 * holds that id.
 */
import { grouped } from "../../../core/grouped.ts";
import type { TableReading } from "../../../model/run/writes.ts";
import { cellsOf } from "../../../service/stores/changes/cell-values.ts";
import type { Commit, RowChange } from "../../../service/stores/changes/change-log.ts";
import { idsIn } from "../../../service/stores/changes/operation-names.ts";
import type { SeenSample } from "./samples.ts";

/** A response field that holds the primary key of a row that the operation wrote. */
export interface IdPlace {
  readonly endpoint: string;
  readonly place: string;
  /** The candidate tables. There can be several, because their ids may increase in step. */
  readonly tables: readonly string[];
}

/** A successful response body, with the first attempt that received it. */
export interface Success {
  readonly attempt: string;
  readonly operation: string;
  readonly endpoint: string;
  readonly reference: string;
  readonly body: string;
  /** The `Date.now()` time at which the response arrived. */
  readonly atMs: number;
}

export function idPlacesIn(samples: readonly SeenSample[]): readonly IdPlace[] {
  const once = samples.filter(({ kind }) => kind === "once");
  return [...grouped(once, ({ attempt }) => attempt.endpoint)].flatMap(([endpoint, own]) => {
    const bodies = own.map(({ response }) => cellsOf({ body: response.body.text }));
    return [...(bodies[0]?.keys() ?? [])].flatMap((place) => {
      const named = own.map(({ changes }, index) =>
        changes.flatMap(({ change }) => (idOf(change) === bodies[index]?.get(place) ? change.table.name : [])),
      );
      const tables = [...new Set(named[0])].filter((table) => named.every((some) => some.includes(table)));
      return own.length > 1 && tables.length > 0 ? { endpoint, place, tables } : [];
    });
  });
}

/**
 * Lists the attempts whose response has an id that no committed row has. `owners` maps each attributed change to its
 * operation's marker.
 */
export function unstoredIn(
  all: readonly Success[],
  places: readonly IdPlace[],
  commits: readonly Commit[],
  owners: ReadonlyMap<RowChange, string>,
): NonNullable<TableReading["unstored"]> {
  const changes = commits.flatMap(({ changes: own, fromMs }) =>
    own.map((change) => ({ table: change.table.name, id: idOf(change), owner: owners.get(change), fromMs })),
  );
  const byId = grouped(changes, ({ id }) => id);
  return places.flatMap(({ endpoint, place, tables: candidates }) => {
    const told = all.flatMap((success) => {
      const id = success.endpoint === endpoint && cellsOf({ body: success.body }).get(place);
      return id ? { ...success, id, rows: byId.get(id) ?? [] } : [];
    });
    // Choose the table with the most matches. Ids that increased in step during the samples diverge at the first
    // rollback.
    const hitsIn = (name: string): number =>
      told.filter(({ rows, reference }) =>
        rows.some(({ table, owner = reference }) => table === name && owner === reference),
      ).length;
    const most = Math.max(...candidates.map(hitsIn));
    const tables = candidates.filter((name) => hitsIn(name) === most);
    // Ignore a row that another operation committed after this response, because an id can be reused after a rollback.
    const isStored = ({ rows, reference, atMs }: (typeof told)[number]): boolean =>
      rows.some(
        ({ table, owner = reference, fromMs }) => tables.includes(table) && (owner === reference || fromMs <= atMs),
      );
    return [...grouped(told, ({ operation }) => operation).values()].flatMap((own) =>
      // A short number may match an id by chance. So report it only if another attempt of the operation got an id that
      // is stored.
      own.flatMap((one) =>
        !isStored(one) && (own.some(isStored) || idsIn(one.id).length > 0) ? { attempt: one.attempt, tables } : [],
      ),
    );
  });
}

function idOf({ table: { primaryKey }, before, after }: RowChange): string | undefined {
  return primaryKey.length === 1 ? ((after ?? before)?.[primaryKey[0] ?? ""] ?? undefined) : undefined;
}
