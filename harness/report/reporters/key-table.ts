/**
 * Builds the table of how routes with an idempotency key respond in each situation, such as a missing key. Routes with
 * equal results share a row.
 */

import { grouped } from "../../core/grouped.ts";
import type { ScoreCell } from "../../model/run/scorecard.ts";

import type { Report } from "../report.ts";
import { fewNames } from "./few-names.ts";

export const KEY_HEADINGS: KeyRow = ["test of the key", "result", "routes"];

/** These scenarios come first, in this order. */
const MAIN = [
  "retry-after-answer",
  "duplicates-against-slow-handler",
  "other-payload-after-completion",
  "equal-spellings",
  "missing-key",
  "same-key-other-caller",
  "failure-before-effect",
  "expired-lease",
  "expired-retention",
];

/** Descriptions for situations whose ids do not explain their results. Reports use the ids, so those cannot change. */
const SITUATIONS: Readonly<Record<string, string>> = {
  "equal-spellings": "a retry with the same JSON, written differently",
  // The trials observe effects, and not when a key is deleted. A retry may still be safe after that.
  "expired-retention": "how long a retry has no second effect",
};

/**
 * Maps a scenario to the scorecard column whose trials still check for harm when the response status cannot be checked.
 */
const TRIED_IN: Readonly<Record<string, string>> = {
  "other-payload-after-completion": "payload",
  "same-key-other-caller": "user",
};

/** The column of the scorecard that has the trials of each situation. */
const COLUMNS: Readonly<Record<string, string>> = {
  ...TRIED_IN,
  "retry-after-answer": "retry",
  "long-answers": "retry",
  "duplicates-against-slow-handler": "at-once",
  "other-payload-in-flight": "payload",
  "each-field-changed": "payload",
  "same-key-other-route": "payload",
  "failure-before-effect": "errors",
  "declined-charge": "errors",
  "expired-lease": "lease",
  "expired-retention": "expiry",
};

export type KeyRow = readonly [situation: string, result: string, routes: string];

export function keyRows({ routes = [] }: Pick<Report, "routes">): readonly KeyRow[] {
  const keyed = routes.filter(({ key }) => key?.checks.length);
  const checks = keyed
    .flatMap(({ route, key, cells = [] }) =>
      (key?.checks ?? []).map((one) => ({
        ...one,
        route,
        situation: SITUATIONS[one.scenario] ?? one.situation,
        got: one.got && withHarm(one.got, COLUMNS[one.scenario], cells),
        cell: cells.find(({ situation }) => situation === TRIED_IN[one.scenario]),
      })),
    )
    .sort((one, other) => rankOf(one.scenario) - rankOf(other.scenario));
  const rows = [...grouped(checks, ({ situation }) => situation)].flatMap(([situation, all]) =>
    [...grouped(all, ({ got, notChecked, cell }) => got ?? `${triedText(cell)}not checked: ${notChecked}`)]
      .sort(([, one], [, other]) => one.length - other.length)
      .map(([result, same], index, results): KeyRow => {
        const isRest = same.length > 1 && index === results.length - 1 && all.length === keyed.length;
        const rest = index === 0 ? `all ${same.length} routes with a key` : `the other ${same.length} routes`;
        return [
          situation,
          result,
          isRest
            ? rest
            : fewNames(
                same.map(({ route }) => route),
                Infinity,
              ),
        ];
      }),
  );
  const unchecked = grouped(
    routes.filter(({ key }) => key?.notChecked),
    ({ key }) => key?.notChecked,
  );
  return [
    ...identityRows(routes),
    ...rows,
    ...[...unchecked].map(
      ([why, same]): KeyRow => ["the contract", `not checked: ${why}`, same.map(({ route }) => route).join(", ")],
    ),
  ];
}

/** What the experiments on the identity of each route have shown. */
function identityRows(routes: NonNullable<Report["routes"]>): readonly KeyRow[] {
  const facts = routes.flatMap(({ route, identity }) => {
    if (identity === undefined) return [];
    const { parts, unknown, headerTwice } = identity;
    // Without this remark, a key would seem to be shared among users.
    const rest = unknown.length === 0 ? "" : ` (not varied: ${fewNames(unknown)})`;
    return [
      ...(parts.length > 0
        ? [
            {
              route,
              situation: "what makes two requests one operation",
              result: `the same ${fewNames(parts, 6)}${rest}`,
            },
          ]
        : []),
      ...(headerTwice
        ? [{ route, situation: "a faulty client sends the key's header twice", result: headerTwice }]
        : []),
    ];
  });
  return [...grouped(facts, ({ situation }) => situation)].flatMap(([situation, all]) =>
    [...grouped(all, ({ result }) => result)].map(
      ([result, same]): KeyRow => [situation, result, fewNames([...new Set(same.map(({ route }) => route))], Infinity)],
    ),
  );
}

/** A response such as "waits" sounds safe, so the row also says if the trials of that situation have found harm. */
function withHarm(got: string, column: string | undefined, cells: readonly ScoreCell[]): string {
  const hasFailed = cells.some(({ situation, state }) => situation === column && state === "fail");
  return hasFailed ? `${got}, but a trial found harm` : got;
}

/**
 * Returns a prefix for "not checked" if the scorecard cell has a result, so that the two do not seem to contradict each
 * other.
 */
function triedText(cell: ScoreCell | undefined): string {
  if (cell?.state === "pass") return "no harm, but its status was ";
  return cell?.trials.some(({ result }) => result !== "not-reached") ? "see the scorecard; its status was " : "";
}

function rankOf(scenario: string): number {
  return MAIN.includes(scenario) ? MAIN.indexOf(scenario) : MAIN.length;
}
