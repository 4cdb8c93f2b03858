/** Reads which row policies the run's user bypasses, and which roles could be the service's own. */

import type { DatabaseRole, ProtectedTable, RowPolicies } from "../store.ts";
import { openRowSecurity } from "./row-security.ts";
import { PostgresSession } from "./session.ts";

/** Supabase's roles and its schema `auth` serve its own HTTP API. A service with a connection of its own has neither. */
const OF_PLATFORM = "^(anon|authenticated|authenticator|service_role|supabase_.*)$";

/** A service writes, so a role that can only read belongs to another program. */
const ROLES = `select rolname as name, rolcanlogin as "mayLogIn", rolbypassrls as "bypassesPolicies",
    exists (select from pg_stat_activity where usesysid = r.oid) as "isConnected",
    rolname !~ '${OF_PLATFORM}' and exists (select from pg_class where oid >= 16384 and relkind in ('r', 'p')
      and has_any_column_privilege(r.oid, oid, 'insert, update')) as "mayWrite"
  from pg_roles r where rolname !~ '^(pg|idemproof)_' and not rolsuper and rolname <> current_user order by 1`;

/**
 * `$1` lists the roles that may write. A statement reaches a table by its name, or through a function, a trigger, or a
 * view that runs with the rights of the caller.
 */
const TABLES = String.raw`select c.oid::regclass::text as name, relforcerowsecurity as "isForced",
    exists (select from pg_policy, unnest(polroles) as role where polrelid = c.oid and case when role = 0
      then concat(pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid)) !~ '\mauth\.(uid|jwt|role|email)\('
      else exists (select from unnest($1::name[]) as writer where pg_has_role(writer, role, 'usage')) end
    ) as "mayRestrictService",
    array(with callers as (select oid, proname from pg_proc where oid >= 16384 and not prosecdef
        and lower(c.relname) = any(regexp_split_to_array(lower(prosrc), '\W+')))
      select lower(c.relname) union select lower(proname) from callers
      union select lower(relname) from pg_trigger join pg_class t on t.oid = tgrelid where tgfoid in (select oid from callers)
      union select lower(v.relname) from pg_depend join pg_rewrite w on w.oid = objid join pg_class v on v.oid = ev_class
        where refobjid = c.oid and v.reloptions::text ~ 'security_invoker=(t|on|1|y)'
    )::text[] as "reachedBy"
  from pg_class c where relrowsecurity and not row_security_active(c.oid) order by 1`;

const HAS_POLICIES = "select current_user as user from pg_class where relrowsecurity limit 1";

export async function readRowPolicies(url: string, signal: AbortSignal): Promise<RowPolicies | null> {
  await using session = await PostgresSession.open(url, { signal });
  const [login] = (await session.query<{ user: string }>(HAS_POLICIES)).rows;
  if (login === undefined) return null;
  const roles = (await session.query<DatabaseRole>(ROLES)).rows;
  const writers = roles.filter(({ mayWrite }) => mayWrite).map(({ name }) => name);
  const tables = (await session.query<ProtectedTable>(TABLES, [writers])).rows;
  return tables.length === 0
    ? null
    : { ...login, tables, roles, applyAs: (role) => openRowSecurity(url, role, signal) };
}
