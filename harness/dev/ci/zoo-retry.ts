/** Decides which zoo targets and clients CI retries. Only an inconclusive run is retried. */
import type { ClientRow } from "../../cli/zoo/zoo-clients.ts";
import type { KillMatrix } from "../../report/matrix/kill-matrix.ts";

/** What `zoo --json` prints, without and with `--clients`. */
export type ZooOutput = KillMatrix | { readonly clients: readonly ClientRow[] };

export interface ZooRow {
  readonly id: string;
  /** `wrong` means a false alarm, a missed defect, the wrong repair advice, or a target that did not run. */
  readonly outcome: "right" | "wrong" | "inconclusive";
  readonly details: string;
}

export function rowsOf(output: ZooOutput): readonly ZooRow[] {
  if ("clients" in output) return output.clients.map((client) => rowOf(client, client.isAsDeclared));
  const { reference, targets, notRun = [] } = output;
  return [
    rowOf({ id: "reference", ...reference }, reference.verdict === "pass"),
    ...targets.map((target) => rowOf(target, target.caught && target.wrongRepair === undefined)),
    // CI installs everything that the zoo needs, so a target that did not run is an error.
    ...notRun.map(
      ({ id, reason }): ZooRow => ({ id, outcome: "wrong", details: `not run: ${JSON.stringify(reason)}` }),
    ),
  ];
}

/** `run` runs the members with the given ids. It may run other members too, and their wrong results also count. */
export function withOneRetry(
  first: readonly ZooRow[],
  run: (ids: readonly string[]) => readonly ZooRow[],
  onRetry: (row: ZooRow) => void,
): readonly ZooRow[] {
  const undecided = first.filter(({ outcome }) => outcome === "inconclusive");
  if (undecided.length === 0 || first.some(({ outcome }) => outcome === "wrong")) return first;
  for (const row of undecided) onRetry(row);
  const second = run(undecided.map(({ id }) => id));
  return first.map((row) => {
    const again = second.find(({ id }) => id === row.id) ?? row;
    return row.outcome === "inconclusive" || again.outcome === "wrong" ? again : row;
  });
}

function rowOf({ id, ...member }: Pick<ClientRow, "id" | "verdict" | "violated">, isRight: boolean): ZooRow {
  const isUndecided = member.verdict === "inconclusive" && member.violated.length === 0;
  return { id, outcome: isRight ? "right" : isUndecided ? "inconclusive" : "wrong", details: JSON.stringify(member) };
}
