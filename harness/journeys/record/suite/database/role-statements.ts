/** The SQL that lets a suite's role reset and migrate its own databases without being a superuser. */

const PROCEDURE = "pg_catalog.idemproof_as_superuser";
const OF_AN_EXTENSION = String.raw`(?:create|alter|drop|comment\s+on)\s+extension\s[^;$]*`;
const OF_ALL_TRIGGERS = String.raw`alter\s+table\s+(?:if\s+exists\s+)?(?:only\s+)?(?:"[^"$]*"|[^\s";,$])+\s+(?:dis|en)able\s+trigger\s+all`;
const COMMENT = String.raw`--[^\n]*(?:\n|$)|/\*(?:[^*]|\*(?!/))*\*/`;
const GAP = String.raw`(?:\s|${COMMENT})*`;
/** What comes before a statement, also in a `do` block. */
const START = String.raw`(?:^|;|\b(?:begin|then|else|loop)\b)${GAP}`;
/** Matches comments and string constants too, so that their words are not taken for a statement. */
const TOKEN = new RegExp(
  `(${START})(${OF_AN_EXTENSION}|${OF_ALL_TRIGGERS}(?=${GAP}(?:;|$)))|${COMMENT}|'[^']*'|"[^"]*"`,
  "gi",
);

/**
 * Gives the role the objects of the current database. `reassign owned` would also give it the user's other databases.
 * A part of another object, such as the sequence of a column or a type of an extension, has no owner to change.
 */
export function ownershipFor(role: string): string {
  return `do $$ declare statement text; begin
    for statement in
      select format('alter %s %s owner to ${role}', kind, (pg_identify_object(catalog, id, 0)).identity) from (
        select 'schema', tableoid, oid, nspowner, oid from pg_namespace
        union all select 'table', tableoid, oid, relowner, relnamespace from pg_class where relkind in ('r', 'p', 'v', 'm', 'S', 'f')
        union all select 'type', tableoid, oid, typowner, typnamespace from pg_type
        union all select 'routine', tableoid, oid, proowner, pronamespace from pg_proc
        union all select 'collation', tableoid, oid, collowner, collnamespace from pg_collation
      ) objects (kind, catalog, id, owner, space)
      where space in (select oid from pg_namespace where nspname !~ '^(pg_|information_schema$)')
        and owner <> '${role}'::regrole and pg_has_role(owner, 'usage')
        and not exists (select from pg_depend where classid = catalog and objid = id and objsubid = 0
          and (deptype in ('e', 'i') or deptype = 'a' and refobjsubid > 0))
      order by kind <> 'schema'
    loop execute statement; end loop;
    ${extensionGrantsFor(role)}
  end $$`;
}

/**
 * Lets the role become those roles that the current database names in a grant or a policy. Leaves out a role that can
 * log in or change anything on the server outside a database, also through its own memberships.
 */
export function membershipsFor(role: string): string {
  return `do $$ declare wanted regrole; begin
    for wanted in
      select distinct refobjid from pg_shdepend named
      where dbid = (select oid from pg_database where datname = current_database()) and deptype in ('a', 'r')
        and not exists (select from pg_roles reached where pg_has_role(named.refobjid, reached.oid, 'member') and (
          rolsuper or rolcanlogin or rolcreaterole or rolcreatedb or rolreplication or rolname ~ '^pg_'
          or exists (select from pg_auth_members where member = reached.oid and admin_option)
          or exists (select from pg_shdepend where refobjid = reached.oid and dbid = 0
            and (deptype = 'o' or classid <> 'pg_database'::regclass))))
    loop
      -- A user that is no superuser may grant only some roles.
      begin execute format('grant %s to ${role}', wanted); exception when insufficient_privilege then null; end;
    end loop;
  end $$`;
}

/**
 * Only a superuser may create an extension such as pgvector, or switch off the triggers of a foreign key. Suites do both
 * when they reset their database. This procedure runs one such statement for them.
 */
export function superuserProcedureFor(role: string): string {
  return `create or replace procedure ${PROCEDURE}(statement text) language plpgsql security definer as $$ begin
      if statement operator(pg_catalog.!~*) '^(?:${OF_AN_EXTENSION}|${OF_ALL_TRIGGERS})$' then raise 'expected a statement about an extension or all triggers'; end if;
      execute statement;
    end $$;
    revoke all on procedure ${PROCEDURE} from public;
    grant execute on procedure ${PROCEDURE} to ${role}`;
}

export function withSuperuserCalls(sql: string): string {
  if (!/\s(extension|trigger)\s/i.test(sql)) return sql;
  return sql.replace(TOKEN, (text, start, statement) =>
    statement ? `${start}call ${PROCEDURE}($idemproof$${statement}$idemproof$)` : text,
  );
}

/** A suite may read or empty the tables of an extension, such as `spatial_ref_sys` of PostGIS. */
function extensionGrantsFor(role: string): string {
  return `for statement in
      select format('grant all on %s to ${role}', oid::regclass) from pg_class
      where oid >= 16384 and relkind in ('r', 'S') and relpersistence <> 't'
        and relowner <> '${role}'::regrole and pg_has_role(relowner, 'usage')
    loop execute statement; end loop;`;
}
