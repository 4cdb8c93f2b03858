import { statementReader } from "../../databases/session-statement.ts";
import { readSql } from "./query.ts";

const STATEMENTS = `
  select query, case when state = 'active' and wait_event_type is distinct from 'Lock' then pid || ' ' || query_start end as id
  from pg_stat_activity
  where datname = current_database() and pid <> pg_backend_pid() and backend_type = 'client backend'`;

export const sessionStatements = statementReader(readSql, STATEMENTS);
