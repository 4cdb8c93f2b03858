/** Writes the output of a process to a file in whole lines, up to a limit, and without secrets. */

import { createWriteStream, type WriteStream } from "node:fs";
import type { Readable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { withUserPaths } from "../../core/user-paths.ts";
import { redacted } from "../../model/target/secrets.ts";
import { openLogins } from "../../model/target/tokens.ts";
import { withoutUnsentSecrets } from "../../model/target/unsent-secrets.ts";
import { LogSecrets } from "./log-secrets.ts";

/** The size limit of a log, so that a service that logs endlessly cannot fill the disk. */
export const LOG_BYTES_MAX = 32 * 1024 * 1024;
/** Longer lines are written in parts. */
export const LINE_CHARACTERS_MAX = 64 * 1024;

export class ProcessLog {
  readonly #stream: WriteStream;
  readonly #secrets: readonly string[];
  /** This many characters are kept for the next part of a long line, so that a split cannot cut through a secret. */
  readonly #overlap: number;
  readonly #sources: Promise<void>[] = [];
  readonly #placed = new LogSecrets();
  #closed: Promise<void> | undefined;
  #bytes = 0;
  /** Lines are delayed until running logins end, because they may contain a token that is not known yet. */
  #waiting: Promise<void> = Promise.resolve();

  constructor(path: string, secrets: readonly string[]) {
    this.#stream = createWriteStream(path, { flags: "a" });
    // Ignore write errors, because the processes must still be stopped if their log fails.
    this.#stream.on("error", () => undefined);
    this.#secrets = secrets;
    this.#overlap = Math.max(0, ...secrets.map(({ length }) => length - 1));
  }

  take(source: Readable): void {
    let rest = "";
    source.setEncoding("utf8");
    source.on("data", (chunk: string) => {
      const text = rest + chunk;
      const end = text.lastIndexOf("\n") + 1;
      rest = text.slice(end);
      if (end > 0) this.#write(text.slice(0, end));
      while (rest.length > LINE_CHARACTERS_MAX + this.#overlap) rest = this.#writePart(rest);
    });
    source.on("end", () => rest !== "" && this.#write(`${rest}\n`));
    source.on("error", () => undefined);
    this.#sources.push(new Promise((resolve) => source.once("close", () => resolve())));
  }

  /** Resolves when every process that has the output open has ended, and every line is in the file. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    await Promise.all(this.#sources);
    await this.#waiting;
    await new Promise<void>((resolve) => {
      this.#stream.once("close", resolve);
      this.#stream.end();
    });
  }

  #writePart(line: string): string {
    const clean = redacted(line, this.#secrets);
    const cut = Math.max(1, clean.length - this.#overlap);
    this.#write(`${clean.slice(0, cut)}\n`);
    return clean.slice(cut);
  }

  #write(lines: string): void {
    if (this.#bytes > LOG_BYTES_MAX) return;
    // Wait one turn, because the notice of a login may arrive in the same turn as its log lines, but after them.
    this.#waiting = Promise.all([this.#waiting, nextTurn().then(openLogins)]).then(() => this.#writeNow(lines));
  }

  #writeNow(lines: string): void {
    if (this.#bytes > LOG_BYTES_MAX) return;
    const text = withUserPaths(this.#placed.hiddenIn(withoutUnsentSecrets(redacted(lines, this.#secrets))));
    this.#bytes += Buffer.byteLength(text);
    this.#stream.write(this.#bytes > LOG_BYTES_MAX ? "[the log was longer and is cut here]\n" : text);
  }
}
