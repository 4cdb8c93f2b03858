/**
 * `again --keep`: starts the service, runs the first steps that reproduce a failure, and lets the user send the last
 * requests by hand.
 */

import { mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type Session, scenarioIdOf, sessionOf } from "../api/failures/debug-session.ts";
import type { RecordedViolation } from "../api/failures/recorded-violation.ts";
import { run } from "../api/run/engine.ts";
import type { Plays } from "../api/run/journey-engine.ts";
import { progressOn } from "../api/terminal/progress.ts";
import { escaped } from "../core/escaped.ts";
import { messageOf } from "../core/fail.ts";
import { shellWord } from "../core/shell-word.ts";
import { removedAtEnd } from "../history/removed-at-end.ts";
import { TestFailure } from "../journeys/record/record-test.ts";
import { keylessKindOf } from "../model/run/related.ts";
import { redacted } from "../model/target/secrets.ts";
import { runRecipe } from "../operations/run/run-recipe.ts";
import { runAll } from "../operations/run/running-order.ts";
import type { Stage } from "../operations/run/stage.ts";
import { placeLines, untilStopped } from "./keep.ts";
import { scriptOf } from "./keep-lines.ts";
import { showNews } from "./keep-news.ts";
import { type Repeating, runOptionsOf } from "./repeats.ts";

/** Resolves when the user has stopped the service. */
export async function debugFailure(replay: RecordedViolation, options: Repeating, signal: AbortSignal): Promise<void> {
  const session = sessionOf(replay);
  const directory = resolve(options.reportDir);
  const progress = progressOn(process.stderr);
  // Hides the progress of the run's final steps, such as judging, which do not matter here.
  const untilStop = { ...progress, step: (text: string) => void (signal.aborted || progress.step(text)) };
  const directs = async (stage: Stage, plays: Plays): Promise<void> => {
    const played: string[] = [];
    const keep = async (onCheckpoint?: () => Promise<void>): Promise<void> => {
      progress.end();
      if (signal.aborted) return;
      if (replay.violation.route && replay.ofRecipe && !onCheckpoint)
        throw new TestFailure(
          "usage",
          `the journey no longer has a baseline of ${replay.violation.route.name}: run all of it again`,
        );
      await handOver(stage, { ...session, before: [...session.before, ...played] }, directory, plays, onCheckpoint);
    };
    if (session.recipe !== undefined) showNews(stage, (line) => played.push(`    ${line}`), session);
    if (session.isPlayed) await plays.first(keep);
    await keep();
    // Otherwise the run would resume the scenario and retry its open keys.
    stage.state.played.clear();
  };
  await run(replay.target, session.tests, {
    ...runOptionsOf(replay, { options, directory, signal, progress: untilStop }),
    directs,
    play: ([first, ...others], ...given) => {
      const stage: Stage = { ...first, skipsRecovery: true };
      return directs(stage, {
        first: () => runAll([stage, ...others], ...given),
        again: (id) => playRecipe(stage, session, id),
      });
    },
  }).finally(() => progress.end());
}

/** Without a recipe, plays the whole plan of the scenario. */
function playRecipe(stage: Stage, { recipe, tests }: Session, id: string): Promise<void> {
  const planned = stage.state.plans.get(scenarioIdOf(tests));
  return runRecipe({ ...stage, running: planned?.running ?? stage.running }, id, recipe ?? planned?.steps ?? []);
}

async function handOver(
  stage: Stage,
  session: Session,
  directory: string,
  plays: Plays,
  onCheckpoint?: () => Promise<void>,
): Promise<void> {
  const scenario = scenarioIdOf(session.tests);
  const print = (text: string): void => void process.stdout.write(`${redacted(text, stage.secrets)}\n`);
  const { lines, secrets } = await scriptOf(stage, scenario, session.manual);
  const playAgain = playerOf(stage, print, onCheckpoint ?? plays.again);
  // Stores the secrets in a temporary folder that only the current user can read.
  const folder = await mkdtemp(join(tmpdir(), "idemproof-keep-"));
  using _ = removedAtEnd(folder);
  const file = join(folder, "secrets.sh");
  await writeFile(file, secrets, { mode: 0o600 });
  const script = [...(secrets === "" ? [] : [`. ${shellWord(file)}`]), ...lines];
  process.on("SIGUSR2", playAgain);
  const places = placeLines(stage.name, stage.running, directory);
  print(
    ["The service is running:", ...places, "", ...[...session.before, ...session.words].map(escaped), ""].join("\n"),
  );
  // Prints the script without redaction. Replacing a secret that is also a common word would break its lines.
  if (script.length > 0) process.stdout.write(`${script.join("\n")}\n\n`);
  const all = session.recipe === undefined ? "the scenario" : "the whole recipe";
  const fresh = keylessKindOf(scenario) ? "objects" : "keys";
  print(
    `To let Idemproof play ${all} ${onCheckpoint ? "from its checkpoint" : `with new ${fresh}`}, run: kill -USR2 ${process.pid}`,
  );
  print(`To stop it, press Ctrl-C or run: kill ${process.pid}`);
  showNews(stage, print, session);
  await untilStopped(stage.signal);
}

/**
 * Returns the signal handler that plays the recipe, so that the user can attach a debugger first. Terminal input would
 * not work, because the command may run in the background.
 */
function playerOf(stage: Stage, print: (text: string) => void, play: Plays["again"]): () => void {
  let [count, last] = [0, Promise.resolve()];
  return () => {
    last = last.then(async () => {
      count += 1;
      print("playing");
      await play(`again-${count}`).then(
        () => print("played"),
        (error: unknown) => stage.signal.aborted || print(escaped(`it could not be played: ${messageOf(error)}`)),
      );
    });
  };
}
