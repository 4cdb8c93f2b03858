/**
 * Validates the names and the basic syntax of the queries under `rules`. The database reports other errors at run time.
 */

import { isMap } from "../../core/json.ts";
import { namesIn } from "../../core/placeholder.ts";
import { statementOf } from "../../model/target/rule-sql.ts";
import { type Json, mapIn, valueIn } from "../file-value.ts";
import { found, type Mistake } from "../mistake.ts";
import type { YamlSource } from "../text/yaml-source.ts";

const NAME = /^[\p{L}\p{N}][\p{L}\p{M}\p{N} ._-]{0,79}$/u;
const EXAMPLE = "a query such as `select id, balance from accounts where balance < 0`";

export function ownerRuleRules(file: Json): readonly Mistake[] {
  return Object.entries(mapIn(file, ["rules"])).flatMap(([name, rule]): readonly Mistake[] => {
    const path = ["rules", name];
    const sql = isMap(rule) ? rule["sql"] : rule;
    const [rest] = Object.entries(isMap(rule) ? rule : { [name]: rule }).find(isRestOfQuery) ?? [];
    if (rest !== undefined)
      return [
        {
          path,
          isName: true,
          problem: `found ${found(rest)} after a comma, which ends a text within { }, expected the query in quotes`,
        },
      ];
    const misnamed = nameProblem(name);
    if (misnamed !== null) return [{ path, isName: true, problem: misnamed }];
    const problem = typeof sql === "string" ? sqlProblem(sql) : null;
    return problem === null ? [] : [{ path: isMap(rule) ? [...path, "sql"] : path, problem }];
  });
}

/**
 * YAML joins the lines of most strings. An SQL comment would then hide the rest of its query, and the rule might always
 * pass.
 */
export function foldedRules(source: YamlSource): readonly Mistake[] {
  const wordsIn = (text: string): number => statementOf(text).code.match(/\w+/g)?.length ?? 0;
  return Object.entries(mapIn(source.value, ["rules"])).flatMap(([name, rule]) => {
    const path = isMap(rule) ? ["rules", name, "sql"] : ["rules", name];
    const [sql, typed = ""] = [valueIn(source.value, path), source.typedTextAt(path)];
    const hasComment = typeof sql === "string" && sql.includes("--") && /--.*\r?\n\s*\S/.test(typed);
    const problem =
      "found a comment that hides the lines after it, because YAML joins them, expected `|` before the query";
    return hasComment && wordsIn(sql) < wordsIn(typed) ? { path, problem } : [];
  });
}

function nameProblem(name: string): string | null {
  if (name === "sql" || name === "on")
    return `found ${name} as the name of a rule, expected it under a name, as in \`rules: { no-negative-balance: { sql: …, on: … } }\``;
  return NAME.test(name)
    ? null
    : `found the name ${found(name)}, expected up to 80 letters, digits, spaces, dots, dashes, and underscores`;
}

function isRestOfQuery([name, value]: readonly [string, unknown]): boolean {
  return value === null && /\sfrom\s/i.test(name);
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
