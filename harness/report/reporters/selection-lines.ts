/** Says which routes `--since` has selected, and why. */
import { grouped } from "../../core/grouped.ts";
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";
import { fewNames } from "./few-names.ts";

type Selection = NonNullable<Report["since"]>;

/** Describes the selection. Unless `isWhole`, it counts the routes, and gives only the first reasons. */
export function selectionLines({ since }: Pick<Report, "since">, isWhole = false): readonly string[] {
  if (since === undefined) return [];
  const { changed, unchanged, repeated = [], firstPass = [], unreached, unwatched = [], unrunWrites = [] } = since;
  const accepted = unrunWrites.flatMap(({ file, line, isAccepted }) => (isAccepted ? `${file}:${line}` : []));
  const list = (all: readonly string[]): string => fewNames(all, isWhole ? Infinity : undefined);
  const routes = (all: readonly string[]): string => (isWhole ? list(all) : counted(all.length, "route"));
  const untested = unchanged.filter((route) => !repeated.includes(route));
  const fates = [
    ...(repeated.length > 0 ? [`tested only with ${trialsOf(since)}: ${routes(repeated)}`] : []),
    ...(untested.length > 0 ? [`not tested: ${routes(untested)}`] : []),
  ];
  // If routes were selected, unreached changes are mostly imports or old names. New writes raise a question anyway.
  const showsUnreached = unreached.length > 0 && (isWhole || changed.length === 0);
  return [
    ...(fates.length > 0 ? [`unchanged since ${comparedWith(since)}, so ${fates.join("; ")}`] : []),
    ...(firstPass.length > 0 && unchanged.length > 0
      ? [`changed, and tied to no route, so each gets the first pass: ${list(firstPass)}`]
      : []),
    ...(showsUnreached ? [`changed, but in no writing route of the test: ${list(unreached)}`] : []),
    ...(accepted.length > 0 ? [`new, never ran, and accepted as untested: ${list(accepted)}`] : []),
    ...(unwatched.length > 0 ? [`cannot see whether the new code ran in: ${list(unwatched)}`] : []),
    ...(isWhole ? reasonLines(since) : shortReasonLines(since)),
  ];
}

/** Each reason once, with the routes that it selects. */
function reasonLines({ changed }: Selection): readonly string[] {
  const pairs = changed.flatMap(({ route, reasons }) => reasons.map((reason) => ({ route, reason })));
  const routesOf = [...grouped(pairs, ({ reason }) => reason)].map(([reason, all]) => ({
    reason,
    routes: all.map(({ route }) => route).join(", "),
  }));
  return [...grouped(routesOf, ({ routes }) => routes)].map(
    ([routes, all]) => `selected ${routes}: ${all.map(({ reason }) => reason).join("; ")}`,
  );
}

/** One line, with the reason that selects the most routes. */
function shortReasonLines({ changed, unchanged }: Selection): readonly string[] {
  const all = grouped(
    changed.flatMap(({ reasons }) => reasons),
    (reason) => reason,
  );
  const [widest, ...others] = [...all.values()].sort((one, other) => other.length - one.length);
  if (widest === undefined) return [];
  const isAll = unchanged.length === 0 && changed.length > 1;
  const routes = isAll ? `all ${changed.length} routes` : fewNames(changed.map(({ route }) => route));
  return [
    `selected ${routes}: ${widest[0]}${others.length > 0 ? ` (and ${counted(others.length, "more reason")})` : ""}`,
  ];
}

/** Whether `--since` left no route to test. Such a run exits with code 0, but its verdict is `skip`. */
export function isUnchanged<One extends Pick<Report, "since" | "verdict">>(
  report: One,
): report is One & { readonly since: Selection } {
  return report.since !== undefined && report.verdict === "skip";
}

export function unchangedText(since: Selection): string {
  if (since.changed.length > 0) return `this run has none of the routes that changed since ${comparedWith(since)}`;
  if (since.repeated?.length)
    return `no route was selected since ${comparedWith(since)}, so ${counted(since.repeated.length, "route")} got only ${trialsOf(since)}`;
  const service = since.unchanged.length === 0 ? ", and no service was started" : "";
  return `all routes are unchanged since ${comparedWith(since)}, so none was tested${service}`;
}

function trialsOf({ firstPass = [], isPassPartial }: Selection): string {
  if (isPassPartial) return "a part of the first pass";
  return firstPass.length > 0 ? "the first pass" : "a repeat";
}

function comparedWith({ ref, base }: Selection): string {
  return base.startsWith(ref) ? base.slice(0, 8) : `${ref} (${base.slice(0, 8)})`;
}
