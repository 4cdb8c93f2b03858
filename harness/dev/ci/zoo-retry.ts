/** Decides which members of the zoo CI runs a second time. After a false alarm it runs none. */
import type { ClientRow } from "../../cli/zoo/zoo-clients.ts";
import type { KillMatrix } from "../../report/kill-matrix.ts";

/** What `zoo --json` prints, without and with `--clients`. */
export type ZooOutput = KillMatrix | { readonly clients: readonly ClientRow[] };

export interface ZooRow {
  readonly id: string;
  /** `accused`: a correct member violated an invariant. `wrong`: any other result that it does not declare. */
  readonly outcome: "right" | "wrong" | "accused";
  readonly details: string;
}

export function rowsOf(output: ZooOutput): readonly ZooRow[] {
  if ("clients" in output) return output.clients.map((client) => rowOf(client, client.isAsDeclared));
  const { reference, targets, notRun = [] } = output;
  return [
    rowOf({ id: "reference", declared: [], ...reference }, reference.verdict === "pass"),
    ...targets.map((target) => rowOf(target, target.caught && target.wrongRepair === undefined)),
    // CI installs what the zoo needs.
    ...notRun.map(
      ({ id, reason }): ZooRow => ({ id, outcome: "wrong", details: `not run: ${JSON.stringify(reason)}` }),
    ),
  ];
}

/** `run` runs the members with these ids, or all for an empty list. It may run more than it is asked for. */
export function withOneRetry(
  run: (ids: readonly string[]) => readonly ZooRow[],
  onRetry: (row: ZooRow) => void,
): readonly ZooRow[] {
  const first = run([]);
  const wrong = first.filter(({ outcome }) => outcome === "wrong");
  if (wrong.length === 0 || first.some(({ outcome }) => outcome === "accused")) return first;
  for (const row of wrong) onRetry(row);
  const second = run(wrong.map(({ id }) => id));
  return first.map((row) => {
    const again = second.find(({ id }) => id === row.id) ?? row;
    return row.outcome === "wrong" || again.outcome === "accused" ? again : row;
  });
}

function rowOf({ id, ...member }: Pick<ClientRow, "id" | "declared" | "violated">, isRight: boolean): ZooRow {
  const details = JSON.stringify(member);
  if (member.declared.length === 0 && member.violated.length > 0) return { id, outcome: "accused", details };
  return { id, outcome: isRight ? "right" : "wrong", details };
}
