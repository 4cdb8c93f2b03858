/**
 * Recognizes installers and sign-ups with a copied session.
 * Their failures seldom harm anyone, so they raise a question and do not fail the run.
 */
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { NAMES_PASSWORD } from "../../../model/text/secret-names.ts";
import { writesOnce } from "../right-ends.ts";
import type { Comparison } from "../violation.ts";
import { promisesOnce } from "./roles.ts";

const INSTALLER = /^POST [^:]*\/(setup|install|installer|installation|bootstrap|first-run|initialize)(\.\w+)?\/?$/i;
/** The statuses of an invalid session: unauthorized, forbidden, and an expired CSRF token. */
const BAD_SESSION_STATUSES = [401, 403, 419];

/** Whether the route is a setup page that creates the first account and does not run a second time. */
export function isInstaller({ group }: Comparison): boolean {
  const { route, repeat } = group.facts;
  return INSTALLER.test(route) && repeat?.effect !== "runs-again" && makesAccount(group);
}

/** Detects a false race: the second sign-up had an outdated session, so its refusal in the baseline proves no limit. */
export function hasCopiedSession({ group, trial, clean }: Comparison): boolean {
  const isRefused = clean.end.responses.some(({ status }) => BAD_SESSION_STATUSES.includes(status));
  const isCopy = trial.kind === "interleaving" && new Set(trial.sent).size > 1;
  return group.facts.hasCopiedSessions === true && isCopy && isRefused && makesAccount(group);
}

function makesAccount(group: RouteGroup): boolean {
  const hasPassword = (cells: object): boolean => Object.keys(cells).some((column) => NAMES_PASSWORD.test(column));
  return !promisesOnce(group) && writesOnce(group).some(({ kind, cells }) => kind === "insert" && hasPassword(cells));
}
