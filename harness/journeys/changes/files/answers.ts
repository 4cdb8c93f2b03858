/** Selects the routes that are named in the changed lines of a target file, a snapshot, or a known-failures file. */
import { parse } from "yaml";
import { isContainer, isMap } from "../../../core/json.ts";
import { orElse } from "../../../core/or-else.ts";
import { namesRoute } from "../../../model/run/route-choice.ts";
import { shapeOf } from "../../../model/target/route-match.ts";
import type { CoveredRecording } from "../../../model/target/selection.ts";
import type { Changes } from "../git-changes.ts";
import type { Concern } from "../reach/evidence.ts";
import { requestsUsing } from "../reach/tables.ts";

const ROUTE = /\b(?:GET|POST|PUT|PATCH|DELETE) \/[^\s"]*/g;

export function concernOfAnswers(file: string, changes: Changes, recording: CoveredRecording): Concern {
  const linesIn = (text = ""): ReadonlySet<string> => new Set(linesOf(parsed(text)));
  const [old, now] = [linesIn(changes.oldTextOf(file)), linesIn(changes.textOf(file))];
  const differing = [...old, ...now].filter((one) => old.has(one) !== now.has(one));
  const named = differing.map((line) => {
    if (/^untestedCode[ .]/.test(line)) return [];
    const [, table = ""] = /^states (\S+)/.exec(line) ?? [];
    if (recording.tables.includes(table)) return requestsUsing([table], recording);
    // Ignore routes in the target file's sections `dependencies` and `start`. They describe a mock or the readiness
    // check, and not a route under test.
    const routes = /^(dependencies|start) /.test(line) ? null : line.match(ROUTE);
    return routes && recording.requests.filter(({ route }) => routes.some((text) => namesRoute(text, route)));
  });
  const concern = { change: file, requests: named.flatMap((all) => all ?? []), tie: "which names it" };
  return named.length === 0 || named.includes(null) ? { ...concern, firstPass: "" } : concern;
}

/** Lists the routes that were added to a snapshot file's `unreached` section since the Git merge base. */
export function newlyListedIn(file: string, changes: Changes): readonly string[] {
  const routesIn = (text = ""): readonly string[] => {
    const parts = parsed(text);
    const [, unreached] = Object.entries(isMap(parts) ? parts : {}).find(([key]) => /^unreached$/i.test(key)) ?? [];
    return Object.keys(isMap(unreached) ? unreached : {}).filter((key) => key !== "from");
  };
  const old = new Set(routesIn(changes.oldTextOf(file)).map(shapeOf));
  return routesIn(changes.textOf(file)).filter((route) => !old.has(shapeOf(route)));
}

function parsed(text: string): unknown {
  return orElse(() => parse(text, { logLevel: "error" }), text);
}

/**
 * Flattens parsed YAML into lines that can be compared: `{ a: { b: 1 } }` becomes `a b 1`. A list of plain values stays
 * on one line. Any other list gets one line for each entry.
 */
function linesOf(value: unknown): readonly string[] {
  if (Array.isArray(value) && value.some(isContainer)) return value.map((one) => JSON.stringify(one));
  if (Array.isArray(value) || !isContainer(value)) return [JSON.stringify(value)];
  return Object.entries(value).flatMap(([key, one]) => linesOf(one).map((line) => `${key} ${line}`));
}
