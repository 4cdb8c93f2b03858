import { statementReader } from "../../databases/session-statement.ts";
import { readMysql } from "./query.ts";

const STATEMENTS = `
  select info as query, if(state like '%lock%', null, concat(id, ' ', md5(info))) as id
  from information_schema.processlist
  where db = database() and id <> connection_id() and info is not null`;

export const sessionStatements = statementReader(readMysql, STATEMENTS);
