/** Tells the user of a script how to see a harm in the store, where no response shows it. */
import { writesOnce } from "../judge/right-ends.ts";
import type { FailedTrial } from "./failed-trial.ts";

const COLUMNS_MAX = 4;

export function queryFor({ wrong: [worst], route, group }: FailedTrial): readonly string[] {
  const { evidence, varying } = group.facts;
  const change = worst?.change ?? writesOnce(group).find(({ place }) => !evidence?.keyRecords.includes(place));
  const figures = `In one round, Idemproof found: ${route.got}. Expected: ${route.expected}.`;
  if (change === undefined) return [figures];
  const { place, kind, cells } = change;
  if (kind === "call") return [figures, `Count the calls in the log of the provider: ${place}`];
  if (/[:*/]/.test(place)) return [figures, `Look at the keys or files that match ${place}`];
  const table = place.split(".").map(identifier).join(".");
  // Masked values, such as new ids and times, differ between the two copies of a row.
  const isSteady = (column: string): boolean =>
    !column.includes("/") && !/^[<[{]/.test(cells[column] ?? "<") && !(`${place}.${column}` in varying);
  const columns = Object.keys(cells)
    .filter((one) => one !== "id" && isSteady(one))
    .slice(0, COLUMNS_MAX)
    .map(identifier)
    .join(", ");
  const isCount = kind === "insert" && worst?.side !== "other" && columns !== "";
  const query = isCount ? `select ${columns}, count(*) from ${table} group by ${columns};` : `select * from ${table};`;
  return [figures, `This query shows it: ${query}`];
}

function identifier(name: string): string {
  const isPlain = /^[a-z_][a-z\d_]*$/.test(name) && !/^(user|order|group|from|to|limit|end)$/.test(name);
  return isPlain ? name : `"${name.replaceAll('"', '""')}"`;
}
