/**
 * Counts the HTTP calls that reach neither a mock nor a replica. While the file exists, the hook in each process appends
 * the port of each server that it calls. That needs no stack trace, so it does not slow the service.
 */
import { rmSync, writeFileSync } from "node:fs";
import { fileText } from "../machine/files.ts";
import type { Names } from "../start/target-command.ts";

export class UnmockedCalls {
  readonly file: string;
  readonly #exempt = new Set<string>();

  constructor(file: string) {
    this.file = file;
  }

  /** Exempts the ports of replicas, and those of the run's own servers. A named port may belong to a stand-in. */
  exempt(all: readonly Names[]): void {
    for (const [name, value] of all.flatMap((names) => Object.entries(names))) {
      if (name === "port" || name === "http2Port") this.#exempt.add(value);
      else if (value.includes("://") && URL.canParse(value)) this.#exempt.add(new URL(value).port);
    }
  }

  /** Counts from now on, until the result is disposed. */
  watch(): Disposable & { count(): number } {
    writeFileSync(this.file, "");
    return {
      count: () => (fileText(this.file).match(/\d+/g) ?? []).filter((port) => !this.#exempt.has(port)).length,
      [Symbol.dispose]: () => rmSync(this.file, { force: true }),
    };
  }
}
