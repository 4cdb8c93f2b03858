/** Finds variables that name a store outside the stack, such as a shared staging database. */
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import type { Variables } from "../../model/run/controls.ts";
import { LOOPBACK, urlsIn } from "./find-stores.ts";
import { hostAliasesOf } from "./local-routes.ts";
import { hostNamesOf, type Project, variablesOf } from "./project.ts";

const STORE_SCHEME =
  /^(postgres(ql)?|postgis|mysql2?|mariadb|rediss?|valkeys?|amqps?|mongodb|sqlserver|mssql|nats|kafka):$/;
const STORE_HOST =
  /(^|_)(DB|DATABASE|PG|POSTGRES|POSTGRESQL|MYSQL|MARIADB|REDIS|RABBITMQ|AMQP|MONGO|MONGODB)_?(HOST|ADDR)$/;

/**
 * Warns about a store outside the stack, which an isolated stack cannot reach. With `outbound` it is reachable, so the
 * run is refused. `replaced` gives a service's variables that `start.env` overrides.
 */
export function checkOutsideStores(
  project: Project,
  isOutbound: boolean,
  replaced: (service: string) => Variables,
): void {
  const inside = Object.keys(project.services).flatMap((name) => hostNamesOf(project, name));
  const found = Object.entries(project.services).flatMap(([name, service]) => {
    const own = Object.entries(variablesOf(service)).filter(([variable]) => !(variable in replaced(name)));
    const variables = { ...Object.fromEntries(own), ...replaced(name) };
    const known = [...inside, ...hostAliasesOf(service)].map((host) => host.toLowerCase());
    return hostsIn(variables)
      .filter(({ host }) => /^[\w[]/.test(host) && !LOOPBACK.test(host) && !known.includes(host.toLowerCase()))
      .map(({ variable, host }) => `${variable} of ${name} names ${host}`);
  });
  if (found.length === 0) return;
  const problem = `${found.join(", ")}, which is not a service of the stack`;
  const fix = "Add the store to the compose file, or replace the variable in start.env, such as with ${postgres}";
  if (isOutbound) throw new Failure("usage", `start.compose.outbound: ${problem}, and a run would write to it. ${fix}`);
  warn(`${problem}. The stack is isolated and cannot reach it. ${fix}`);
}

function hostsIn(variables: Variables): readonly { readonly variable: string; readonly host: string }[] {
  return [
    ...urlsIn(variables).flatMap(({ variable, url }) =>
      STORE_SCHEME.test(url.protocol) ? [{ variable, host: url.hostname }] : [],
    ),
    ...Object.entries(variables).flatMap(([variable, text]) => {
      const inText = /(?:^|[; ])(?:host|server)=([\w.-]+)/i.exec(text)?.[1];
      const host = STORE_HOST.test(variable) && !text.includes("://") ? text.replace(/:\d+$/, "") : inText;
      return host === undefined ? [] : [{ variable, host }];
    }),
  ];
}
