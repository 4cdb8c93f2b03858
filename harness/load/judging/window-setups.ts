/**
 * Reads the results of `setup` requests from a window's history. The `effects` and `totals` queries may identify an
 * operation by a value from its setup.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Event } from "../../model/run/event.ts";
import type { FinishedSetup } from "../../operations/run/sending/operation-setups.ts";
import { ROW_SOURCES, type RowRules } from "../../operations/run/sending/setup-rows.ts";
import { historyOfWindow } from "../traffic/windows.ts";

/** Returns an empty list if the window was removed. `directory` is the report folder. */
export async function setupsOfWindow(directory: string, window: number): Promise<readonly FinishedSetup[]> {
  const text = await readFile(join(directory, historyOfWindow(window)), "utf8").catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return "";
      throw error;
    },
  );
  return [...text.matchAll(/(?<=^|\n)\{"type":"setup"[^\n]*\n/g)].map(([line]) => {
    const { reference, endpoint, values } = (JSON.parse(line) as Extract<Event, { type: "setup" }>).setup;
    return { reference, endpoint, caller: "", values: values ?? {} };
  });
}

/** The setup values that identify operations in a query's `operation` column, where a marker would normally be. */
export function namingValues(setups: readonly FinishedSetup[], rules: RowRules): readonly string[] {
  const values = setups.flatMap(({ endpoint, values: own }) =>
    ROW_SOURCES.flatMap((source) => own[rules.get(endpoint)?.[source].step ?? ""] ?? []),
  );
  return [...new Set(values.map(String))];
}
