/** Adapts repair texts for services without SQL, which have no unique index and no row lock. */
import { isDataStatement } from "../../model/text/sql.ts";

const OF_SQL = /\bunique (index|constraint)|\bthat constraint|`for update|\bA null (conflicts|matches)/;
const INSTEAD =
  "Let one atomic write to a shared store claim the work: in Redis `SET … NX` or a Lua script, and for a file an exclusive create.";

interface Words {
  readonly title: string;
  readonly text: string;
}

/** `statements` are all that the service sent. If none is SQL, one general sentence replaces the SQL-specific ones. */
export function fittedToStatements({ title, text }: Words, statements: readonly string[]): Words {
  if (statements.some(isDataStatement)) return { title, text };
  const sentences = text
    .split(/(?<=\.)\s(?=[A-Z])/)
    .filter((one) => !one.startsWith("In SQL") && !one.includes("that index"))
    .map((one) => (OF_SQL.test(one) ? INSTEAD : one));
  return {
    title: title.replace("under a unique constraint", "with one atomic write"),
    text: [...new Set(sentences)].join(" "),
  };
}
