/**
 * The service connects as a superuser, because its migrations may need that. Unlike a production user, a superuser
 * bypasses all row security. So the superuser status is removed while requests run.
 *
 * The user also owns the tables, and an owner bypasses the policies that are not forced. To stand in for another role,
 * it inherits that role's policies, and they are all forced. Open connections can then stay as they are.
 */

import { NON_OWNER, OWNER } from "../../../model/run/row-policies.ts";
import type { RowSecurity } from "../store.ts";
import { renewedSession } from "./renewed-session.ts";
import { PostgresSession } from "./session.ts";

const KEEPER = "idemproof_checkpoints";
/** Takes over the views and functions that run as their owner, so that forcing a policy does not restrict them. */
const DEFINER = "idemproof_definer";

/** A role may exist, and after a crash the keeper still owns its temporary function. */
const CREATE_ROLES = `do $$ begin
  if to_regrole('${KEEPER}') is null then create role ${KEEPER}; end if;
  if to_regrole('${DEFINER}') is null then create role ${DEFINER} bypassrls; end if;
  grant pg_read_all_data, pg_write_all_data to ${DEFINER};
  grant pg_read_all_data, pg_write_all_data, pg_monitor, ${DEFINER} to current_user;
end $$`;

/**
 * Lists the roles that the user may switch to. It inherits the role `$1`. If that is unknown, it inherits a role only if
 * row policies restrict that role. Otherwise an administrator's allow-all policy would apply to the user too.
 */
const GRANTS = `select format('grant %I to current_user with inherit %s', rolname, coalesce(rolname = $1::text,
    (select bool_and(pg_get_expr(polqual, polrelid) <> 'true') from pg_policy where r.oid = any(polroles)), false)::text) as sql
  from pg_roles r where rolname !~ '^(pg|idemproof)_' and not rolsuper and not pg_has_role(oid, current_user::regrole, 'member')`;

/** The statements below update the catalogue directly, because `alter` would wait for the locks of the service. */
const FORCE = `update pg_class set relforcerowsecurity = true where relrowsecurity and not relforcerowsecurity
  and not exists (select from pg_roles r where rolname = $1 and pg_has_role(r.oid, relowner, 'usage')) returning oid`;
const UNFORCE = "update pg_class set relforcerowsecurity = false where oid = any($1)";
const MOVE_DEFINERS = `with roles as (select (select oid from pg_roles where rolname = $1) as was, (select oid from pg_roles where rolname = $2) as now),
  views as (update pg_class c set relowner = now from roles where c.oid >= 16384 and relkind in ('v', 'm') and relowner = was)
  update pg_proc p set proowner = now from roles where p.oid >= 16384 and prosecdef and proowner = was`;
/** `alter role` refuses this change for a server's first user. */
const SET_RIGHTS = "update pg_authid set rolsuper = $2, rolbypassrls = $2 where rolname = $1";
/** Invalidates cached plans. A prepared statement keeps its plan, with or without policies, until a schema changes. */
const FORGET_PLANS = `create schema ${KEEPER}; drop schema ${KEEPER}`;

/** `role` is a value of `tables.role`. Without it, only the forced policies apply. */
export async function openRowSecurity(
  url: string,
  role: string | undefined,
  signal: AbortSignal,
): Promise<RowSecurity> {
  const { username } = new URL(url);
  const keeperUrl = await withRoles(url, role, signal);
  // This session ignores the abort signal, because an interrupted run must also restore the privileges.
  const keeper = await renewedSession(() => PostgresSession.open(keeperUrl));
  const forced: number[] = [];
  const change = async (isOn: boolean, more?: (session: PostgresSession) => Promise<void>): Promise<void> => {
    const session = await keeper.current();
    // The replica role stops the service's event triggers from firing.
    await session.query("set session_replication_role = replica");
    await more?.(session);
    await session.query(SET_RIGHTS, [username, !isOn]);
    await session.query(FORGET_PLANS);
  };
  // Runs after each start, because that may have created a table or a function anew.
  const disown = async (session: PostgresSession): Promise<void> => {
    forced.push(...(await session.query<{ oid: number }>(FORCE, [role])).rows.map(({ oid }) => oid));
    await session.query(MOVE_DEFINERS, [username, DEFINER]);
  };
  const restore = async (session: PostgresSession): Promise<void> => {
    await session.query(UNFORCE, [forced]);
    await session.query(MOVE_DEFINERS, [DEFINER, username]);
  };
  const isOwner = role === undefined || role === OWNER;
  return {
    url: keeperUrl,
    enforce: (isOn) => change(isOn, isOn && !isOwner ? disown : undefined),
    [Symbol.asyncDispose]: () => change(false, restore).finally(() => keeper[Symbol.asyncDispose]()),
  };
}

/** Gives the user access to all data and to the service's roles. Returns the URL of another superuser. */
async function withRoles(url: string, role: string | undefined, signal: AbortSignal): Promise<string> {
  await using own = await PostgresSession.open(url, { signal });
  const password = own.escapeLiteral(new URL(url).password || KEEPER);
  const grants = (await own.query<{ sql: string }>(GRANTS, [role === NON_OWNER ? undefined : role])).rows;
  const statements = [CREATE_ROLES, ...grants.map(({ sql }) => sql)];
  await own.query(`${statements.join("; ")}; alter role ${KEEPER} superuser login password ${password}`);
  return Object.assign(new URL(url), { username: KEEPER }).href;
}
