/** `again --keep`: starts the service, sets up the recipe of one failure, and leaves its last requests to a person. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type Session, sessionOf } from "../api/debug-session.ts";
import { run } from "../api/engine.ts";
import type { RecordedViolation } from "../api/recorded-violation.ts";
import { escaped } from "../core/escaped.ts";
import { shellWord } from "../core/shell-word.ts";
import { invariants } from "../judge/invariants/list.ts";
import { redacted } from "../model/target/secrets.ts";
import { runAll } from "../runner/running-order.ts";
import type { Stage } from "../runner/stage.ts";
import { placeLines, untilStopped } from "./keep.ts";
import { scriptOf } from "./keep-lines.ts";
import { progressOn } from "./output/progress.ts";
import { type Repeating, runOptionsOf } from "./repeats.ts";

/** Resolves when the user has stopped it. */
export async function debugFailure(replay: RecordedViolation, options: Repeating, signal: AbortSignal): Promise<void> {
  const session = sessionOf(replay);
  const directory = resolve(options.reportDir);
  const progress = progressOn(process.stderr);
  let stage: Stage | undefined;
  await run(replay.target, [session.scenario], invariants, {
    ...runOptionsOf(replay, { options, directory, signal, progress }),
    play: async (stages, ...rest) => {
      [stage] = stages;
      if (session.isPlayed) await runAll(stages, ...rest);
      // A run would take the scenario up again and retry its open keys. These retries are left to the user.
      stage.state.played.clear();
    },
    whileUp: async () => {
      progress.end();
      if (stage !== undefined && !signal.aborted) await handOver(stage, session, directory, signal);
    },
  }).finally(() => progress.end());
}

async function handOver(stage: Stage, session: Session, directory: string, signal: AbortSignal): Promise<void> {
  const print = (text: string): void => void process.stdout.write(`${redacted(text, stage.secrets)}\n`);
  const { lines, secrets } = await scriptOf(stage, session.scenario.id, session.manual);
  // Only this user can read the folder.
  const folder = await mkdtemp(join(tmpdir(), "idemproof-keep-"));
  try {
    const file = join(folder, "secrets.sh");
    await writeFile(file, secrets, { mode: 0o600 });
    const script = [...(secrets === "" ? [] : [`. ${shellWord(file)}`]), ...lines];
    print(
      [
        "The service is running:",
        ...placeLines(stage.name, stage.running, directory),
        "",
        ...session.words.map(escaped),
      ].join("\n"),
    );
    // A secret that is also a common word must not be replaced in a line that has to work.
    process.stdout.write(`${["", ...script, ""].join("\n")}\n`);
    print(`To stop it, press Ctrl-C or run: kill ${process.pid}`);
    showCalls(stage, print);
    await untilStopped(signal);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** What happens at a stand-in is in no database and no log. */
function showCalls({ running }: Stage, print: (text: string) => void): void {
  for (const tap of [running.dependencies?.tap, running.processor?.tap]) {
    if (tap === undefined) continue;
    tap.listener = () => (served) => {
      if (served === null) return;
      const { dependency, route, key, result } = served.call;
      print(escaped(`call to ${dependency}: ${route}, ${key === null ? "no key" : `key ${key}`}: ${result}`));
    };
  }
}
