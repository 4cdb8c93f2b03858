/** The folder with the hooks of one run of a suite, and with their messages. */
import { type FSWatcher, readdirSync, readFileSync, rmSync, watch } from "node:fs";
import { copyFile, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { orElse } from "../../../../core/or-else.ts";
import { shellWord } from "../../../../core/shell-word.ts";
import { copyPythonHook } from "../../../../service/python/python-hook.ts";
import type { HookMessage } from "./hook-message.ts";

/** For a system whose file events come late. */
const LOOK_EVERY_MS = 10;

export class HookFolder implements Disposable {
  readonly #path: string;
  readonly #messages: string;
  readonly #take: (message: HookMessage) => Promise<void>;
  readonly #taken = new Set<string>();
  readonly #watcher: FSWatcher;
  readonly #timer: NodeJS.Timeout;

  /** The process that has sent a message waits for `take`, which must not reject. */
  static async open(path: string, take: (message: HookMessage) => Promise<void>): Promise<HookFolder> {
    const [hook, bin] = [join(path, "node-hook.cjs"), join(path, "bin")];
    for (const folder of [bin, join(path, "messages")]) await mkdir(folder, { recursive: true });
    await copyFile(join(import.meta.dirname, "node-hook.cjs"), hook);
    await copyPythonHook(join(import.meta.dirname, "idemproof_suite"), path);
    const preload = `export NODE_OPTIONS="$NODE_OPTIONS "${shellWord(`--require ${JSON.stringify(hook)}`)}`;
    // Many npm scripts set NODE_OPTIONS anew, so `node` itself adds the hook too.
    await writeFile(join(bin, "node"), `#!/bin/sh\n${preload}\nexec "$IDEMPROOF_NODE" "$@"\n`, { mode: 0o755 });
    const variables = [
      `export PYTHONPATH=${shellWord(path)}"\${PYTHONPATH:+:$PYTHONPATH}"`,
      `IDEMPROOF_NODE=$(command -v node) && export IDEMPROOF_NODE PATH=${shellWord(bin)}:"$PATH"`,
      preload,
    ];
    await writeFile(join(path, "variables.sh"), variables.join("\n"));
    return new HookFolder(path, take);
  }

  private constructor(path: string, take: (message: HookMessage) => Promise<void>) {
    this.#path = path;
    this.#messages = join(path, "messages");
    this.#take = take;
    this.#watcher = watch(this.#messages, () => this.#look()).on("error", () => undefined);
    this.#timer = setInterval(() => this.#look(), LOOK_EVERY_MS);
  }

  /** The same command, with the hooks in each of its processes. */
  hooked(command: string): string {
    const own = command.replace(/\bPYTHONPATH=/g, (start) => `${start}${shellWord(this.#path)}:`);
    return `. ${shellWord(join(this.#path, "variables.sh"))}; ${own}`;
  }

  [Symbol.dispose](): void {
    this.#watcher.close();
    clearInterval(this.#timer);
  }

  #look(): void {
    // A suite may have emptied its temporary folders.
    for (const name of orElse(() => readdirSync(this.#messages), [])) {
      if (!name.endsWith(".json") || this.#taken.has(name)) continue;
      this.#taken.add(name);
      const file = join(this.#messages, name);
      void this.#take(JSON.parse(readFileSync(file, "utf8"))).then(() => {
        rmSync(file, { force: true });
        this.#taken.delete(name);
      });
    }
  }
}
