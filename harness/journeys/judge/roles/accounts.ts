/** Two kinds of routes that make an account, and whose failures seldom harm a user. Each gives one question about its route. */
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { writesOnce } from "../right-ends.ts";
import type { Comparison } from "../violation.ts";
import { promisesOnce } from "./roles.ts";

const INSTALLER = /^POST [^:]*\/(setup|install|installer|installation|bootstrap|first-run|initialize)(\.\w+)?\/?$/i;
/** Unauthorized, forbidden, and an expired form. */
const OF_SESSION = [401, 403, 419];

/** It makes the first account, and refuses every later request. */
export function isInstaller({ group }: Comparison): boolean {
  const { route, repeat } = group.facts;
  return INSTALLER.test(route) && repeat?.effect !== "runs-again" && makesAccount(group);
}

/** Earlier releases sent a second sign-up with the session that the first one had replaced. Its refusal shows no limit. */
export function hasCopiedSession({ group, trial, clean }: Comparison): boolean {
  const isRefused = clean.end.responses.some(({ status }) => OF_SESSION.includes(status));
  const isCopy = trial.kind === "interleaving" && new Set(trial.sent).size > 1;
  return group.facts.evidence === undefined && isCopy && isRefused && makesAccount(group);
}

function makesAccount(group: RouteGroup): boolean {
  const hasPassword = (cells: object): boolean => Object.keys(cells).some((column) => /passw/i.test(column));
  return !promisesOnce(group) && writesOnce(group).some(({ kind, cells }) => kind === "insert" && hasPassword(cells));
}
