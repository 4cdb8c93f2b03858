/**
 * Reads JSON Lines, or one array of objects. Error messages never show a line's content, because it may hold a token.
 */
import { isMap, parseJson } from "../../core/json.ts";
import { columnIdOf, type DataTable, type WantedColumns } from "./data-table.ts";
import { DataMistake } from "./data-text.ts";

export function jsonTable(text: string, { needed, optional }: WantedColumns): DataTable {
  const cells = new Map([...needed, ...optional].map((name): [string, unknown[]] => [columnIdOf(name), []]));
  const lines: number[] = [];
  for (const { line, row, where } of rowsIn(text)) {
    if (!isMap(row))
      throw new DataMistake(
        line,
        `found ${row === undefined ? "text that is not JSON" : "another value"}${where}, expected one JSON object`,
      );
    const fields = new Map(Object.entries(row).map(([name, value]) => [columnIdOf(name), value]));
    const lacking = needed.find((name) => !fields.has(columnIdOf(name)));
    if (lacking !== undefined) throw new DataMistake(line, `found no ${lacking}${where}, expected it in every row`);
    for (const [id, own] of cells) {
      const value = fields.get(id);
      if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER)
        throw new DataMistake(line, `found a number that would lose digits in ${id}${where}, expected it in quotes`);
      own.push(typeof value === "string" ? Buffer.from(value).toString() : value);
    }
    lines.push(line);
  }
  const found = [...cells].filter(([, own]) => own.some((value) => value !== undefined));
  return { lines, cells: new Map(found), delimiter: null };
}

function rowsIn(text: string): readonly { readonly line: number; readonly row: unknown; readonly where: string }[] {
  const whole = parseJson(text);
  if (Array.isArray(whole)) return whole.map((row, index) => ({ line: 1, row, where: ` in item ${index + 1}` }));
  if (isMap(whole)) return [{ line: 1, row: whole, where: "" }];
  return text
    .split("\n")
    .flatMap((line, index) =>
      line.trim() === "" ? [] : { line: index + 1, row: parseJson(line.trim().replace(/,$/, "")), where: "" },
    );
}
