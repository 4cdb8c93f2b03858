/** Enforces row-level security on the service's database user, who is a superuser only during startup. */

import type { RunContext } from "../../../service/run-context.ts";
import { storeAt } from "../../../service/stores/list.ts";
import type { RowSecurity } from "../../../service/stores/store.ts";

export class UserRights implements AsyncDisposable {
  /** The row-level security switch of each database, by name. */
  readonly #limited = new Map<string, RowSecurity>();
  readonly #bypassed: string[] = [];
  #needsSuperuser = false;

  /** Restricts the service's database user. Returns a URL with enough rights to restore the database. */
  async limit(name: string, url: string, service: Pick<RunContext, "running" | "target" | "signal">): Promise<string> {
    // A compose file defines its own database users, so leave those unchanged.
    const mayChange = service.running.ownServers?.includes(name) === true && !service.target.file.start?.compose;
    const limitedUser = (await storeAt(url)?.rowSecurity?.(url, mayChange, service.signal)) ?? null;
    if (typeof limitedUser === "string") this.#bypassed.push(limitedUser);
    if (limitedUser === null || typeof limitedUser === "string") return url;
    this.#limited.set(name, limitedUser);
    await limitedUser.enforce(true);
    return limitedUser.url;
  }

  /** One message for each case in which row-level security did not apply. */
  get bypassed(): readonly string[] {
    const tables = this.#needsSuperuser ? [...this.#limited.values()].flatMap((one) => one.tables) : [];
    const ofTest = `the row security of ${tables.join(", ")} did not apply, because the test passes only with a superuser`;
    return tables.length > 0 ? [...this.#bypassed, ofTest] : this.#bypassed;
  }

  /** Lifts the restriction while a process starts, because it may run migrations. */
  async setStarting(isStarting: boolean): Promise<void> {
    for (const one of this.#limited.values()) await one.enforce(!isStarting && !this.#needsSuperuser);
  }

  /** Makes the service's user a superuser permanently. Returns false if it was not restricted. */
  async giveBack(): Promise<boolean> {
    if (this.#needsSuperuser || this.#limited.size === 0) return false;
    this.#needsSuperuser = true;
    await this.setStarting(false);
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([...this.#limited.values()].map((one) => one[Symbol.asyncDispose]()));
  }
}
