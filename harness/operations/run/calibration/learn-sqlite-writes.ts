/** Sends plain requests to learn which writes an operation makes, so that SQLite can later refuse each of them. */
import type { Step } from "../../../model/run/scenario.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { attemptsIn } from "../sending/planned-attempts.ts";
import { sendAttempt } from "../sending/send-attempt.ts";
import type { Stage } from "../stage.ts";

/** `name` must be unique in the run. */
export async function learnSqliteWrites(stage: Stage, name: string, steps: readonly Step[]): Promise<void> {
  const [fired] = attemptsIn(steps);
  const { sqlite } = stage.running.controls;
  if (sqlite === undefined || fired === undefined) return;
  const builder = new AttemptBuilder(stage, `sqlite-writes-${name}`);
  const plans = [1, 2, 3].map((number) => ({ ...fired, operation: `plain-${number}` }));
  await builder.prepare(plans);
  const learn = () =>
    sqlite.learnWrites(async () => {
      const plan = plans.shift();
      if (plan !== undefined) await sendAttempt(stage, builder.build(plan));
    });
  await (stage.state.tables?.unrecorded(learn) ?? learn());
}
