/**
 * Texts and tables about the database work for a key (its "price"), and about routes. All report formats share them.
 */

import type { Table } from "../../../report/reporters/table.ts";
import { countOf, NOTHING } from "../../report/load-words.ts";
import { capacityText } from "./answer.ts";
import type { BenchTarget, KeyPrice, StoreWork } from "./bench-report.ts";
import { absoluteText, millis, nameOf, signed } from "./bench-words.ts";
import { classIn, keyCostOf } from "./key-cost.ts";
import { bytesText } from "./storage-words.ts";

export function priceText({ requests, places }: KeyPrice): string {
  const where = places.length === 0 ? "" : `, with its key in ${places.join(" and ")}`;
  return `one first use${where}: medians of ${requests} single requests, without the work inside the process`;
}

export function priceTable({ key, rest }: KeyPrice): Table {
  const cells = ({ statements, roundTrips, commits, micros }: StoreWork): string[] => [
    ...[statements, roundTrips, commits].map(countOf),
    `${millis(micros.value)} [${millis(micros.low)}, ${millis(micros.high)}]`,
  ];
  return [
    ["part", "statements", "round trips", "commits", "ms in the databases"],
    ["the key", ...cells(key)],
    ["the rest", ...cells(rest)],
  ];
}

/** What the price leaves out, or why it is missing. With a baseline, a missing price is not mentioned. */
export function priceRemarks({ price, priceNote, comparedWith }: BenchTarget): string[] {
  if (!price) return priceNote && comparedWith !== "baseline" ? [`the key has no price: ${priceNote}`] : [];
  return price.sharedPlaces.map(
    (place) => `the key is in the row of the effect in ${place}, so the price leaves out its column and its index`,
  );
}

/** Builds the table with one row per route. Times are medians in milliseconds. Empty columns are omitted. */
export function routeTable(targets: readonly BenchTarget[]): Table {
  const count = (value: number | undefined) => (value === undefined ? undefined : countOf(value));
  const all = targets.map((target) => {
    const { capacity, storage, load } = target;
    const cost = keyCostOf(target);
    const median = (name: "first-use" | "replay") => {
      const found = classIn(target, name);
      return found && absoluteText(found, "p50");
    };
    const [size] = storage?.sizes ?? [];
    return {
      route: nameOf(target, targets),
      "first use": median("first-use"),
      "key adds": cost && (cost.isLowerBound ? `≥ ${millis(cost.time.value)}` : signed(cost.time.value)),
      statements: count(cost?.statements),
      "round trips": count(cost?.roundTrips),
      commits: count(cost?.commits),
      "key size": size && bytesText(size.row + size.toast + size.index),
      replay: median("replay"),
      "at rate": count(load?.rate),
      capacity: capacity && `${capacity.isSaturated ? "" : "≥ "}${capacityText(capacity.withKeys)}`,
      "without keys": capacity?.withoutKeys ? capacityText(capacity.withoutKeys) : undefined,
    } satisfies Record<string, string | null | undefined>;
  });
  const names = Object.keys(all[0] ?? {}) as (keyof (typeof all)[number])[];
  const head = names.filter((name) => all.some((row) => row[name]));
  return [head, ...all.map((row) => head.map((name) => row[name] ?? NOTHING))];
}

export const ROUTE_UNITS = "times are medians in milliseconds; rates and capacities are requests a second";
