/** Upgrades a file of known failures from format 1, in which releases added one optional part after another. */
import { isMap } from "../../core/json.ts";

/** What each missing part of format 1 meant. */
const MISSING_PARTS = { tried: {}, routes: {}, inconclusive: { scenarios: [], reasons: [] }, checked: "all" };

/** Takes the parsed file before its validation, so that a mistake keeps its path. Other formats stay unchanged. */
export function upgradedKnownFile(file: unknown): unknown {
  return isMap(file) && Number(file["format"]) === 1 ? { ...MISSING_PARTS, ...file, format: 2 } : file;
}
