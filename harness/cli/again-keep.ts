/** `again --keep`: starts the service, sets up the recipe of one failure, and leaves its last requests to a person. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { run } from "../api/engine.ts";
import type { RecordedViolation } from "../api/recorded-violation.ts";
import { escaped } from "../core/escaped.ts";
import { shellWord } from "../core/shell-word.ts";
import { invariants } from "../judge/invariants/list.ts";
import type { Scenario, Step } from "../model/run/scenario.ts";
import { redacted } from "../model/target/secrets.ts";
import { recipeScenario } from "../plan/recipe-scenario.ts";
import type { ReportedRecipe } from "../report/report.ts";
import { dividedRecipe, type ManualStep } from "../runner/debug-recipe.ts";
import { runAll } from "../runner/running-order.ts";
import type { Stage } from "../runner/stage.ts";
import { placeLines, untilStopped } from "./keep.ts";
import { scriptOf } from "./keep-lines.ts";
import { progressOn } from "./output/progress.ts";
import { type Repeating, runOptionsOf } from "./repeats.ts";

interface Session {
  readonly scenario: Scenario;
  readonly isPlayed: boolean;
  readonly manual: readonly ManualStep[];
  /** What has happened so far, and what the lines do. */
  readonly words: readonly string[];
}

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
    },
    whileUp: async () => {
      progress.end();
      if (stage !== undefined && !signal.aborted) await handOver(stage, session, directory, signal);
    },
  }).finally(() => progress.end());
}

function sessionOf(replay: RecordedViolation): Session {
  const { report, violation, target, scenario } = replay;
  const recipe = report.causes?.find((cause) => cause.violation === violation.id)?.recipe;
  const isQueued = Object.values(target.file.deliveries ?? {}).some(({ queue }) => queue !== undefined);
  if (recipe !== undefined) return isQueued ? queuedSession(recipe) : recipeSession(recipe);
  const [caller = ""] = Object.keys(target.file.callers);
  const { operation: endpoint = "" } = violation;
  const attempt = { operation: "by-hand", endpoint, caller };
  const canSend = !isQueued && endpoint in target.file.operations;
  const words = [
    `This failure has no recipe, so the whole scenario ${scenario.id} has run.`,
    ...(canSend ? ["These lines send a plain request with a new key, and its retry:"] : []),
  ];
  return { scenario, isPlayed: true, manual: canSend ? [[attempt], [attempt]] : [], words };
}

function recipeSession(recipe: ReportedRecipe): Session {
  const { played, manual } = dividedRecipe(recipe.steps as readonly Step[]);
  const isRace = manual.some((step) => "length" in step && step.length > 1);
  const words = [
    `Recipe: ${recipe.words.join(", ")}`,
    ...(isRace ? ["The requests must overlap. If they miss each other, hold one of them at a breakpoint."] : []),
    played.length === 0 ? "These lines send it with new keys:" : "Its fault has been injected and healed. These lines go on from there:",
  ];
  return { scenario: { ...recipeScenario(recipe), plan: () => played }, isPlayed: played.length > 0, manual, words };
}

function queuedSession(recipe: ReportedRecipe): Session {
  const words = [`Recipe: ${recipe.words.join(", ")}`, "It has run to its end, because curl cannot publish to a queue."];
  return { scenario: recipeScenario(recipe), isPlayed: true, manual: [], words };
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
    print(["The service is running:", ...placeLines(stage.name, stage.running, directory), "", ...session.words.map(escaped)].join("\n"));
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
