/** What the queries under `rules` must look like. Only their database can find their other mistakes. */
import { namesIn } from "../core/placeholder.ts";
import { statementOf } from "../model/target/rule-sql.ts";
import { isMap, type Json, mapIn } from "./file-value.ts";
import { found, type Mistake } from "./mistake.ts";

const NAME = /^[\p{L}\p{N}][\p{L}\p{M}\p{N} ._-]{0,79}$/u;
const EXAMPLE = "a query such as `select id, balance from accounts where balance < 0`";

export function ownerRuleRules(file: Json): readonly Mistake[] {
  return Object.entries(mapIn(file, ["rules"])).flatMap(([name, rule]): readonly Mistake[] => {
    const path = ["rules", name];
    const misnamed = nameProblem(name);
    if (misnamed !== null) return [{ path, isName: true, problem: misnamed }];
    const sql = isMap(rule) ? rule["sql"] : rule;
    const problem = typeof sql === "string" ? sqlProblem(sql) : null;
    return problem === null ? [] : [{ path: isMap(rule) ? [...path, "sql"] : path, problem }];
  });
}

function nameProblem(name: string): string | null {
  if (name === "sql" || name === "on")
    return `found ${name} as the name of a rule, expected it under a name, as in \`rules: { no-negative-balance: { sql: …, on: … } }\``;
  return NAME.test(name)
    ? null
    : `found the name ${found(name)}, expected up to 80 letters, digits, spaces, dots, dashes, and underscores`;
}

function sqlProblem(text: string): string | null {
  const { code, isQuery, isAlone } = statementOf(text);
  if (code === "" && isAlone) return `found no SQL, expected ${EXAMPLE}`;
  if (!isAlone) return "found several statements, expected one query: give each query a rule of its own";
  if (!isQuery) return `found ${found(code)}, expected ${EXAMPLE}. A rule only reads, and returns what is wrong`;
  const [name] = namesIn(code);
  return name === undefined
    ? null
    : `found \${${name}}, expected SQL without it: a rule reads the rows of all operations. For the text itself, write $\${${name}}`;
}
