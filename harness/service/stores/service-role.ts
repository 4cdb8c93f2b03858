/** Works out which database role the service has in production, from the project's settings and its migrations. */

import { OWNER, SUPERUSER } from "../../model/run/row-policies.ts";
import type { DatabaseRole } from "./store.ts";

export interface RoleEvidence {
  /** The roles that the migrations have created. */
  readonly roles: readonly DatabaseRole[];
  /** The users in the project's own values for the variables that give the service its database. */
  readonly users: readonly string[];
  /** The words in `start.env`. A login role among them has connections of its own. */
  readonly words: readonly string[];
}

/**
 * Returns a value for `tables.role`, or undefined if the evidence is missing or contradicts itself. A wrong role would
 * fail a correct service, so a role that only could be the service's is left to a question.
 */
export function serviceRoleOf({ roles, users, words }: RoleEvidence): string | undefined {
  const writers = roles.filter(({ mayWrite }) => mayWrite);
  // The policies already apply to a role that logs in itself. The run's user then serves only as the administrator.
  if (writers.some(({ name, mayLogIn, isConnected }) => mayLogIn && (isConnected || words.includes(name))))
    return OWNER;
  const [user, otherUser] = new Set(users);
  if (otherUser !== undefined) return undefined;
  const named = roles.find(({ name }) => name === user);
  if (named !== undefined) return named.bypassesPolicies ? SUPERUSER : named.name;
  // No migration creates this user, so it runs them. But a role that may write could replace it in production.
  if (user !== undefined) return writers.length === 0 ? OWNER : undefined;
  const [only, other] = writers;
  return only?.mayLogIn && !only.bypassesPolicies && other === undefined ? only.name : undefined;
}
