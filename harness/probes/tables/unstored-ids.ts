/** Finds responses that name a row which was never committed. The samples show where a response names its row. */
import { grouped } from "../../core/grouped.ts";
import type { TableReading } from "../../model/run/writes.ts";
import { cellsOf } from "./cell-values.ts";
import type { Commit, RowChange } from "./change-log.ts";
import { idsIn } from "./operation-names.ts";
import type { SeenSample } from "./samples.ts";

/** A place in the responses of an operation that holds the primary key of a row which the operation wrote. */
export interface IdPlace {
  readonly endpoint: string;
  readonly place: string;
  /** Tables can count in step, so that it is unknown which of them is meant. */
  readonly tables: readonly string[];
}

/** The first attempt of an operation that got this body. */
export interface Success {
  readonly attempt: string;
  readonly operation: string;
  readonly endpoint: string;
  readonly reference: string;
  readonly body: string;
  /** When it arrived, by `Date.now()`. */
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

/** `owners`: the marker of each change that names an operation. */
export function unstoredIn(
  all: readonly Success[],
  places: readonly IdPlace[],
  commits: readonly Commit[],
  owners: ReadonlyMap<RowChange, string>,
): NonNullable<TableReading["unstored"]> {
  return places.flatMap(({ endpoint, place, tables }) => {
    const changes = commits.flatMap(({ changes: own, fromMs }) =>
      own.flatMap((change) => (tables.includes(change.table.name) ? { change, fromMs } : [])),
    );
    const byId = grouped(changes, ({ change }) => idOf(change));
    return [...grouped(all, ({ operation }) => operation).values()].flatMap((successes) => {
      const ids = successes.flatMap(({ attempt, reference, atMs, ...one }) => {
        const id = one.endpoint === endpoint && cellsOf({ body: one.body }).get(place);
        if (!id) return [];
        // After a rollback, a later operation can get the same id.
        const isStored = byId
          .get(id)
          ?.some(({ change, fromMs }) => (owners.get(change) ?? reference) === reference || fromMs <= atMs);
        return { attempt, id, isStored };
      });
      // A short number may have been equal to an id by chance. Then a retry would not have got another one.
      const hasOther = ids.some(({ isStored }) => isStored);
      return ids.flatMap(({ attempt, id, isStored }) =>
        !isStored && (hasOther || idsIn(id).length > 0) ? { attempt, tables } : [],
      );
    });
  });
}

function idOf({ table: { primaryKey }, before, after }: RowChange): string | undefined {
  return primaryKey.length === 1 ? ((after ?? before)?.[primaryKey[0] ?? ""] ?? undefined) : undefined;
}
