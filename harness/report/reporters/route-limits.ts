/** Describes what the route verdicts do not cover. Every format prints this, even for a passing run. */
import { grouped } from "../../core/grouped.ts";
import type { Report } from "../report.ts";
import type { ReportedRoute } from "../reported-route.ts";
import { singleQuestions } from "./questions.ts";

type Role = NonNullable<ReportedRoute["roles"]>[number];

export const ROLE_WORDS = { keys: "records of keys", cache: "caches", "request-log": "request logs", log: "logs" };
const SOURCES = { experiment: "", snapshot: " in the snapshot", name: ", by a guess" };

/** Returns at most three sentences. */
export function leftOutOfRoutes({
  routes = [],
  weakEvidence,
}: Pick<Report, "routes" | "weakEvidence">): readonly string[] {
  const roles = grouped(
    routes.flatMap((one) => one.roles ?? []),
    ({ kind, source }) => `${kind} ${source}`,
  );
  const names = [...roles.values()].flat().map(({ name }) => name);
  const asked = singleQuestions(weakEvidence).flatMap(({ name = "" }) =>
    names.some((one) => `${name}.`.startsWith(`${one}.`)) ? name : [],
  );
  const except = asked.length > 0 ? `, except for the write to ${asked.join(", ")} that a question asks about` : "";
  const masked = [...new Set(routes.flatMap(({ notCompared = [] }) => notCompared))];
  const snapshots = [...new Set(routes.flatMap(({ snapshotWithoutLogs }) => snapshotWithoutLogs ?? []))];
  const ofSnapshots = `${snapshots.join(", ")} lists no logs, so whatever looks like one is still a note. Run with --update-routes, and review its \`logs\` line`;
  return [
    ...(snapshots.length > 0 ? [ofSnapshots] : []),
    ...(roles.size > 0 ? [`not counted as effects: ${[...roles.values()].map(rolesInWords).join("; ")}${except}`] : []),
    ...(masked.length > 0 ? [`not compared, because they differ between equal requests: ${masked.join(", ")}`] : []),
  ];
}

function rolesInWords(roles: readonly [Role, ...Role[]]): string {
  const [{ kind, source }] = roles;
  return `${[...new Set(roles.map(({ name }) => name))].join(", ")} (${ROLE_WORDS[kind]}${SOURCES[source]})`;
}
