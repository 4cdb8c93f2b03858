/** Opens a compose stack for each environment of a run. The compose file is read and the images are built only once. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Failure } from "../../core/fail.ts";
import { settleAll } from "../../core/settle-all.ts";
import { passwordIn } from "../../model/target/secrets.ts";
import { SECRET_OF_CONTAINER } from "../../model/text/secret-names.ts";
import { unlessAborted } from "../abort.ts";
import { LABEL } from "../containers/container.ts";
import type { EnvironmentOptions } from "../environment-options.ts";
import type { Reaper } from "../process/reaper.ts";
import { type Docker, findDocker } from "./docker.ts";
import { BUILD_LOG } from "./images.ts";
import { type ComposeTarget, makePlan, type Plan } from "./plan.ts";
import { type Project, readProject, variablesOf } from "./project.ts";
import { Stack } from "./stack.ts";

/** The timeout for removing a stack. A busy Docker engine needs about a second per container. */
const REMOVE_MS = 120_000;
/** Shorter secrets are not redacted, because that would make the logs unreadable. */
const SECRET_LENGTH_MIN = 6;

export class SharedStack {
  readonly #run = `idemproof-${randomBytes(5).toString("hex")}`;
  #found: Promise<readonly [Project, Docker]> | null = null;
  #plan: Promise<Plan> | null = null;

  /** The paths in `start.compose` are relative to `folder`. */
  async open(reaper: Reaper, target: ComposeTarget, folder: string, options: EnvironmentOptions): Promise<Stack> {
    const { logs, signal, onStep, stage, stores, database } = options;
    if (database !== undefined && database.kind !== "embedded")
      throw new Failure(
        "usage",
        "found --database and start.compose, expected one of them: the stack has its own stores",
      );
    onStep("reading the compose file");
    this.#found ??= settleAll([readProject(target.compose, folder), findDocker()]);
    const [whole, docker] = await unlessAborted(signal, this.#found);
    const project = `${this.#run}-${stage}`;
    // Register the cleanup first, so that a run that is killed at any moment leaves nothing behind.
    await reaper.runAtEnd({
      file: process.execPath,
      args: [
        fileURLToPath(new URL("./remove-process.js", import.meta.url)),
        LABEL,
        project,
        this.#run,
        join(logs, BUILD_LOG),
        String(Date.now()),
      ],
      env: docker.env,
      log: join(logs, "left-behind.log"),
      otherwise: `a stack; run: docker compose --project-name ${project} down --volumes`,
      limitMs: REMOVE_MS,
    });
    const directory = await reaper.makeDirectory("idemproof-compose-");
    const secrets = [...options.secrets, ...secretsIn(whole)];
    const context = {
      ...docker,
      reaper,
      project,
      directory,
      logs,
      secrets,
      limitMs: target.start.prepareMs,
      signal,
      onStep,
    };
    this.#plan ??= makePlan(context, target, whole, { run: this.#run, stores });
    return Stack.open(context, await unlessAborted(signal, this.#plan));
  }
}

/** The project's secrets, longest first, because one may contain another. */
function secretsIn({ services, secrets = {} }: Project): readonly string[] {
  const variables = Object.values(services).flatMap((service) => Object.entries(variablesOf(service)));
  const texts = [
    ...variables.flatMap(([name, text]) => (SECRET_OF_CONTAINER.test(name) ? [text] : passwordIn(text))),
    ...Object.values(secrets).flatMap(({ content }) => content ?? []),
  ];
  return [...new Set(texts)]
    .filter(({ length }) => length >= SECRET_LENGTH_MIN)
    .sort((one, other) => other.length - one.length);
}
