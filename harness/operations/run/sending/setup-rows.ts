/**
 * Matches rows of `effects` and `totals` to operations by the values that their `setup` returned, and removes what the
 * setup wrote. The judge then sees only each operation's own changes, under its `${operation}` value.
 */
import { grouped } from "../../../core/grouped.ts";
import type { Effect } from "../../../model/run/event.ts";
import type { FinishedSetup } from "./operation-setups.ts";

export const ROW_SOURCES = ["effects", "totals"] as const;
export type RowSource = (typeof ROW_SOURCES)[number];

/** Describes how to find the rows of one endpoint's operations in `effects` or `totals`. */
export interface RowRule {
  /** The setup step whose value is in the column `operation`, or null if that column has the marker. */
  readonly step: string | null;
  /** The rows that a setup creates by itself. */
  readonly before: readonly Effect[];
}

/** The rules of each endpoint. */
export type RowRules = ReadonlyMap<string, Readonly<Record<RowSource, RowRule>>>;

export class SetupRows {
  readonly #setups: { readonly finished: Iterable<FinishedSetup> };
  /** The rows that each operation had before its first attempt, keyed by its `${operation}` value. */
  readonly #before = { effects: new Map<string, readonly Effect[]>(), totals: new Map<string, readonly Effect[]>() };
  /** If an endpoint has no rule, any setup value that is unique to an operation identifies it. */
  rules: RowRules = new Map();

  constructor(setups: { readonly finished: Iterable<FinishedSetup> }) {
    this.#setups = setups;
  }

  /** Stores the rows that each setup created. Read `rows` after the setups and before their operations. */
  noteBefore(source: RowSource, rows: readonly Effect[], setups: readonly FinishedSetup[]): void {
    const byValue = grouped(rows, ({ operation }) => operation);
    for (const setup of setups) {
      const own = [setup.reference, ...this.#valuesOf(source, setup)].flatMap((value) => byValue.get(value) ?? []);
      this.#before[source].set(setup.reference, own);
    }
  }

  /**
   * Labels each row with its operation, and removes what the setup wrote. Throws if a row could belong to several
   * operations.
   */
  ofOperations(source: RowSource, rows: readonly Effect[]): readonly Effect[] {
    const owners = new Map<string, Set<FinishedSetup>>();
    for (const setup of this.#setups.finished) {
      for (const value of [setup.reference, ...this.#valuesOf(source, setup)]) {
        owners.set(value, (owners.get(value) ?? new Set<FinishedSetup>()).add(setup));
      }
    }
    if (owners.size === 0) return rows;
    const byOwner = grouped(rows, ({ operation }) => onlyOwner(source, operation, owners.get(operation)));
    return [...byOwner].flatMap(([setup, own]) => {
      if (setup === undefined) return own;
      const before = this.#beforeOf(source, setup);
      const added = source === "effects" ? withoutRows(own, before) : own.map((row) => minus(row, before[0]));
      return added.map(({ columns }) => ({ operation: setup.reference, columns }));
    });
  }

  #valuesOf(source: RowSource, { endpoint, values, reference }: FinishedSetup): readonly string[] {
    const rule = this.rules.get(endpoint)?.[source];
    return Object.entries(values).flatMap(([step, value]) =>
      (rule === undefined || rule.step === step) && value !== reference ? String(value) : [],
    );
  }

  /**
   * The rows that a setup created. If some are missing because it wrote them late, the rows of the first setup are
   * used.
   */
  #beforeOf(source: RowSource, { endpoint, reference }: FinishedSetup): readonly Effect[] {
    const own = this.#before[source].get(reference) ?? [];
    const usual = this.rules.get(endpoint)?.[source].before ?? [];
    return own.length >= usual.length ? own : usual;
  }
}

function onlyOwner(source: RowSource, value: string, owners: Iterable<FinishedSetup> = []): FinishedSetup | undefined {
  const [owner, other] = owners;
  if (other === undefined) return owner;
  throw new Error(
    `${source}: found the \`operation\` ${value}, which \`setup\` returned for two operations (${owner?.endpoint} and ${other.endpoint}), expected a value that only one has: send \${operation} in \`setup\`, and return it in that column`,
  );
}

/**
 * Removes the setup's rows. It matches the most similar row, because the operation may have changed a value such as a
 * status.
 */
function withoutRows(rows: readonly Effect[], before: readonly Effect[]): readonly Effect[] {
  const left = [...rows];
  for (const { columns } of before) {
    const scores = left.map((row) => Object.keys(columns).filter((name) => row.columns[name] === columns[name]).length);
    left.splice(scores.indexOf(Math.max(...scores)), 1);
  }
  return left;
}

/**
 * A difference is rounded to this many significant digits to remove floating-point errors. A double has 15 reliable
 * digits.
 */
const DIGITS = 12;

function minus(total: Effect, before: Effect | undefined): Effect {
  if (before === undefined) return total;
  const columns = Object.entries(total.columns).map(([name, value]) => {
    const difference = Number(value) - Number(before.columns[name]);
    if (Number.isFinite(difference)) return [name, String(Number(difference.toPrecision(DIGITS)))];
    return [name, value === before.columns[name] ? "" : value];
  });
  return { ...total, columns: Object.fromEntries(columns) };
}
