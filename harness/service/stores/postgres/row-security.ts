/**
 * The service connects as a superuser, because its migrations may need that. Unlike a production user, a superuser
 * bypasses even forced row security. So the superuser status is removed while requests run.
 */

import type { RowSecurity } from "../store.ts";
import { renewedSession } from "./renewed-session.ts";
import { PostgresSession } from "./session.ts";

const KEEPER = "idemproof_checkpoints";

/** Finds only tables with forced row security. A table's owner bypasses other policies in production too. */
const BYPASSED = `select oid::regclass::text as name from pg_class where relrowsecurity and relforcerowsecurity
  and (select rolsuper from pg_roles where rolname = current_user) order by 1`;

/**
 * Grants the service's user access to all data and to the service's roles. It inherits a role only if row policies
 * restrict that role. Otherwise an administrator's allow-all policy would apply to the user too.
 */
const GRANTS = `do $$ declare one record; begin
  grant pg_read_all_data, pg_write_all_data, pg_monitor to current_user;
  for one in select oid::regrole as name, coalesce((select bool_and(pg_get_expr(polqual, polrelid) <> 'true')
      from pg_policy where r.oid = any(polroles)), false) as is_limited
    from pg_roles r where rolname !~ '^pg_' and not rolsuper and not pg_has_role(oid, current_user::regrole, 'member')
  loop execute format('grant %s to current_user with inherit %s', one.name, one.is_limited::text); end loop;
end $$`;

/** The role may exist, and after a crash it still owns its temporary function. */
const CREATE_KEEPER = `do $$ begin if to_regrole('${KEEPER}') is null then create role ${KEEPER}; end if; end $$`;

/** Updates the catalogue directly, because `alter role` refuses this change for a server's first user. */
const SET_RIGHTS = "update pg_authid set rolsuper = $2, rolbypassrls = $2 where rolname = $1";
/** Invalidates cached plans. A prepared statement keeps its plan, with or without policies, until a schema changes. */
const FORGET_PLANS = `create schema ${KEEPER}; drop schema ${KEEPER}`;

export async function openRowSecurity(
  url: string,
  mayChangeUsers: boolean,
  signal: AbortSignal,
): Promise<RowSecurity | string | null> {
  await using own = await PostgresSession.open(url, { signal });
  const tables = (await own.query<{ name: string }>(BYPASSED)).rows.map(({ name }) => name);
  if (tables.length === 0) return null;
  if (!mayChangeUsers)
    return `the row security of ${tables.join(", ")} does not apply to a superuser: give the service another user`;
  const { username, password } = new URL(url);
  await own.query(`${GRANTS}; ${CREATE_KEEPER};
    alter role ${KEEPER} superuser login password ${own.escapeLiteral(password || KEEPER)}`);
  const keeperUrl = Object.assign(new URL(url), { username: KEEPER }).href;
  // This session ignores the abort signal, because an interrupted run must also restore the privileges.
  const keeper = await renewedSession(() => PostgresSession.open(keeperUrl));
  const enforce = async (isOn: boolean): Promise<void> => {
    const session = await keeper.current();
    // The replica role stops the service's event triggers from firing.
    await session.query("set session_replication_role = replica");
    await session.query(SET_RIGHTS, [username, !isOn]);
    await session.query(FORGET_PLANS);
  };
  return {
    tables,
    url: keeperUrl,
    enforce,
    [Symbol.asyncDispose]: () => enforce(false).finally(() => keeper[Symbol.asyncDispose]()),
  };
}
