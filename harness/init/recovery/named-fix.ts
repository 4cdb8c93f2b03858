/** Tries the variable value that the `likely fix` hint of a failed start suggests. */
import type { Failure, LikelyFix } from "../../core/fail.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Service } from "../start/service.ts";
import { isProposed } from "./guesses.ts";
import { type Change, type Lead, outputOf, withVariables } from "./lead.ts";

/** A fix names only one SQLAlchemy driver as an example. These are the alternatives to try. */
const DRIVERS: Readonly<Record<string, readonly string[]>> = {
  psycopg: ["psycopg2", "pg8000"],
  asyncpg: ["psycopg"],
  pymysql: ["mysqlconnector"],
};
const NO_DRIVER = /No module named '(psycopg2?|pg8000|asyncpg|pymysql|mysql)'/;

export function namedFixLeads({ fix }: Failure, given: Given, service: Service): readonly Lead[] {
  if (fix === undefined) return [];
  const changes = [...withAddresses(fix, given, service), ...withSetting(fix, given)];
  const isUnsolved = (next: Failure) => next.fix?.text === fix.text || NO_DRIVER.test(outputOf(next));
  return changes.length === 0 ? [] : [{ subject: fix.text, changes, isUnsolved }];
}

function withAddresses({ address }: LikelyFix, given: Given, { variables }: Service): readonly Change[] {
  if (address === undefined) return [];
  const env = mapIn(given.place, ["start", "env"]);
  const store = address.includes("${mysql") ? "mysql" : "postgres";
  const whole = new RegExp(`^\\$\\{${store}\\}(\\?|$)|\\$\\{${store}\\.host\\}.*\\$\\{${store}\\.database\\}(\\?|$)`);
  const isOurs = (name: string): boolean =>
    (given.reasons?.[`start/env/${name}`] !== undefined && !(name === "DATABASE_URL" && given.isDatabaseUrlGiven)) ||
    isProposed(given, ["env", name], variables.find((one) => one.name === name)?.value);
  const names = Object.keys(env).filter((name) => whole.test(String(env[name])) && isOurs(name));
  const [driver = ""] = /(?<=\+)\w+(?=:)/.exec(address) ?? [];
  return [address, ...(DRIVERS[driver] ?? []).map((other) => address.replace(driver, other))]
    .filter((form) => names.some((name) => env[name] !== form))
    .map((form) => {
      const next = Object.fromEntries(names.map((name) => [name, form]));
      const title = `${names.join(", ")} ${driver === "" ? "in another form" : `with ${form.replace(/:.*/, "://")}`}`;
      return withVariables(given, title, next, "in the form that the driver takes");
    });
}

function withSetting({ variable }: LikelyFix, given: Given): readonly Change[] {
  if (variable === undefined || variable.name in mapIn(given.place, ["start", "env"])) return [];
  const { name, value } = variable;
  return [withVariables(given, `${name}=${value}`, { [name]: value }, "the start failed without it")];
}
