/** Makes the service obey its row security, although it has a superuser for its starts. */

import type { Stage } from "../../../runner/stage.ts";
import { storeAt } from "../../../stores/list.ts";
import type { RowSecurity } from "../../../stores/store.ts";

export class UserRights implements AsyncDisposable {
  /** By the name of the database. */
  readonly #limited = new Map<string, RowSecurity>();
  readonly #bypassed: string[] = [];
  #needsSuperuser = false;

  /** Resolves to the URL with which the run can still restore that database. */
  async limit(name: string, url: string, stage: Pick<Stage, "running" | "target" | "signal">): Promise<string> {
    // A compose file chooses its users itself.
    const mayChange = stage.running.ownServers?.includes(name) === true && !stage.target.file.start?.compose;
    const limitedUser = (await storeAt(url)?.rowSecurity?.(url, mayChange, stage.signal)) ?? null;
    if (typeof limitedUser === "string") this.#bypassed.push(limitedUser);
    if (limitedUser === null || typeof limitedUser === "string") return url;
    this.#limited.set(name, limitedUser);
    await limitedUser.enforce(true);
    return limitedUser.url;
  }

  /** Where row security does not apply, in sentences. */
  get bypassed(): readonly string[] {
    const tables = this.#needsSuperuser ? [...this.#limited.values()].flatMap((one) => one.tables) : [];
    const ofTest = `the row security of ${tables.join(", ")} did not apply, because the test passes only with a superuser`;
    return tables.length > 0 ? [...this.#bypassed, ofTest] : this.#bypassed;
  }

  /** A process that starts may run migrations. */
  async setStarting(isStarting: boolean): Promise<void> {
    for (const one of this.#limited.values()) await one.enforce(!isStarting && !this.#needsSuperuser);
  }

  /** Gives the superuser back for good. False: the service has it already. */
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
