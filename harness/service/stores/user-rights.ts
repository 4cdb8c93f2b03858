/**
 * Applies row security to the service as its own role would get it. The service starts as a superuser, because its
 * migrations may need that. If policies cannot be applied, this class names the tables that the service has used.
 */

import { resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import {
  type AppliedRights,
  type BypassedPolicies,
  NON_OWNER,
  OWNER,
  SUPERUSER,
} from "../../model/run/row-policies.ts";
import type { Target } from "../../model/target/target.ts";
import type { RunningTarget } from "../running-target.ts";
import { storeAt } from "./list.ts";
import { projectUsersOf } from "./project-users.ts";
import { serviceRoleOf } from "./service-role.ts";
import type { ProtectedTable, RowPolicies, RowSecurity } from "./store.ts";

interface Service {
  readonly running: RunningTarget;
  readonly target: Target;
  readonly signal: AbortSignal;
}

/** A database with policies that the run's user bypasses. */
interface Database {
  readonly policies: RowPolicies;
  /** A value of `tables.role`. Undefined if the service's role is unknown. */
  readonly role: string | undefined;
  readonly mayChangeUsers: boolean;
  /** Absent if no policy has to apply, or none can. */
  readonly security: RowSecurity | undefined;
  /** The names that the run's user has sent since the last call. Null if no store proxy sees its statements. */
  readonly takeNames: (() => readonly string[]) | null;
  readonly usedNames: Set<string>;
}

export class UserRights implements AppliedRights, AsyncDisposable {
  readonly #databases: Database[] = [];
  #isStated = false;
  #isStarting = false;
  #needsSuperuser = false;

  /** Restricts the service's database user. Returns a URL whose user sees all rows. */
  async limit(name: string, url: string, service: Service): Promise<string> {
    const { running, target, signal } = service;
    const stated = target.file.tables?.role;
    const policies = stated === SUPERUSER ? null : await storeAt(url)?.rowPolicies?.(url, signal);
    if (!policies) return url;
    if (stated !== undefined) checkRole(stated, policies);
    const role = stated ?? roleOf(name, policies, target);
    // A compose file defines its own database users, so leave those unchanged.
    const mayChangeUsers = running.ownServers?.includes(name) === true && !target.file.start?.compose;
    const security = mayChangeUsers && restricted(policies, role).length > 0 ? await policies.applyAs(role) : undefined;
    const takeNames = nameTaker(running, name, policies.user);
    this.#isStated = stated !== undefined;
    this.#databases.push({ policies, role, mayChangeUsers, security, takeNames, usedNames: new Set() });
    takeNames?.();
    await security?.enforce(true);
    return security?.url ?? url;
  }

  get facts(): AppliedRights["facts"] {
    this.#noteNames();
    const all = this.#databases.map((one) => this.#bypassedIn(one)).filter(({ tables }) => tables.length > 0);
    const [first] = all;
    return first ? { bypassedPolicies: { ...first, tables: all.flatMap(({ tables }) => tables) } } : {};
  }

  get notes(): readonly string[] {
    if (this.#isStated || this.#needsSuperuser) return [];
    return this.#databases.flatMap(({ role }) =>
      role === undefined
        ? []
        : `row security was tested only for the role that the project suggests, \`tables.role: ${role}\``,
    );
  }

  /** Lifts the restriction while a process starts, because it may run migrations. */
  async setStarting(isStarting: boolean): Promise<void> {
    this.#noteNames();
    this.#isStarting = isStarting;
    for (const { security } of this.#databases) await security?.enforce(!isStarting && !this.#needsSuperuser);
  }

  /** Makes the service's user a superuser permanently. Returns false if it is not restricted, or the file says so. */
  async giveBack(): Promise<boolean> {
    if (this.#needsSuperuser || this.#isStated || !this.#databases.some(({ security }) => security)) return false;
    this.#needsSuperuser = true;
    await this.setStarting(false);
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#databases.map(({ security }) => security?.[Symbol.asyncDispose]()));
  }

  /** Forgets the statements of a start, because migrations have their own role in production too. */
  #noteNames(): void {
    for (const { takeNames, usedNames } of this.#databases)
      for (const name of takeNames?.() ?? []) if (!this.#isStarting) usedNames.add(name);
  }

  #bypassedIn({ policies, role, mayChangeUsers, security, takeNames, usedNames }: Database): BypassedPolicies {
    const applied = security && !this.#needsSuperuser ? restricted(policies, role) : [];
    const due = restricted(policies, role ?? NON_OWNER).filter((one) => one.isForced || one.mayRestrictService);
    const open = due.filter(
      (one) => !applied.includes(one) && (takeNames === null || one.reachedBy.some((name) => usedNames.has(name))),
    );
    const tables = open.map(({ name }) => name);
    const bypassing = open.some(({ isForced }) => isForced) ? SUPERUSER : OWNER;
    if (!mayChangeUsers) {
      const reason = "Idemproof changes no user on a server that it did not start. Give the service its own user there";
      return { tables, reason, roles: [bypassing] };
    }
    if (this.#needsSuperuser) return { tables, reason: "the test passes only with a superuser", roles: [bypassing] };
    const writers = policies.roles.filter((one) => one.mayWrite && !one.bypassesPolicies).map(({ name }) => name);
    const reason = "the service connected as a superuser";
    return { tables, reason, roles: [bypassing, ...(writers.length > 0 ? writers : [NON_OWNER])] };
  }
}

function checkRole(role: string, { roles }: RowPolicies): void {
  const known = [OWNER, NON_OWNER, SUPERUSER, ...roles.map(({ name }) => name)];
  if (known.includes(role)) return;
  throw new Failure("usage", `tables.role: found ${JSON.stringify(role)}, expected one of ${known.join(", ")}`);
}

function roleOf(store: string, { roles, user }: RowPolicies, { file: { start }, directory }: Target) {
  const env = start?.env ?? {};
  const users = start?.compose
    ? [user]
    : projectUsersOf(store, env, [directory, resolve(directory, start?.directory ?? ".")]);
  return serviceRoleOf({ roles, users, words: Object.values(env).flatMap((value) => String(value).split(/[^\w-]+/)) });
}

/** The tables whose policies restrict this role. Forced policies restrict an unknown role too. */
function restricted({ tables, roles }: RowPolicies, role = OWNER): readonly ProtectedTable[] {
  if (role === SUPERUSER || roles.some((one) => one.name === role && one.bypassesPolicies)) return [];
  return tables.filter(({ isForced }) => isForced || role !== OWNER);
}

function nameTaker({ storeProxies, workers }: RunningTarget, store: string, user: string): Database["takeNames"] {
  if (!storeProxies.some((proxy) => proxy.serves(store))) return null;
  const proxies = [...storeProxies, ...(workers?.all.flatMap(({ proxy }) => proxy ?? []) ?? [])];
  return () => proxies.flatMap(({ usedNames }) => usedNames.take(store, user));
}
