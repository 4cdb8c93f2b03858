/** The SQL that lets a suite's role reset and migrate its own databases without being a superuser. */

const PROCEDURE = "pg_catalog.idemproof_extension";
const OF_AN_EXTENSION = String.raw`(?:create|alter|drop|comment\s+on)\s+extension\s`;
/** Matches comments and string constants too, so that their words are not taken for a statement. */
const TOKEN = new RegExp(String.raw`--.*|/\*[\s\S]*?\*/|'[^']*'|"[^"]*"|(?<!\$)\b(${OF_AN_EXTENSION}[^;$]*)`, "gi");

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
 * Only a superuser may create an extension such as pgvector. The suite finds those of the service in its database, but
 * it may drop their schema or create an empty database. This procedure then runs that one statement for it.
 */
export function extensionProcedureFor(role: string): string {
  return `create or replace procedure ${PROCEDURE}(statement text) language plpgsql security definer as $$ begin
      if statement operator(pg_catalog.!~*) '^${OF_AN_EXTENSION}[^;]*$' then raise 'expected a statement about an extension'; end if;
      execute statement;
    end $$;
    revoke all on procedure ${PROCEDURE} from public;
    grant execute on procedure ${PROCEDURE} to ${role}`;
}

export function withExtensionCalls(sql: string): string {
  if (!/\sextension\s/i.test(sql)) return sql;
  return sql.replace(TOKEN, (text, statement) =>
    statement ? `call ${PROCEDURE}($idemproof$${text}$idemproof$)` : text,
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
