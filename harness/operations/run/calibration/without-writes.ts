/**
 * Finds the operations that write nothing to the database, such as one that only opens a Checkout Session. The store
 * proxy and the change stream must agree: the proxy misses work after the response, and the stream misses unlogged
 * tables.
 */

import type { Sample } from "../../../model/run/writes.ts";
import { webhooksOf } from "../../../model/target/target-dependencies.ts";
import type { Habits } from "../../../service/statements/own-statements.ts";
import type { Stage } from "../stage.ts";
import type { StatementLesson } from "./learn-statements.ts";

const SAMPLES_MIN = 3;

export interface SeenOperation {
  readonly name: string;
  /** Undefined if the store proxy has not seen the operation's requests. */
  readonly habits: Habits | undefined;
  readonly samples: readonly Pick<Sample, "kind" | "writes">[];
  /** The operation calls a dependency that sends webhooks, so the service may use its database only for those. */
  readonly causesEvents: boolean;
}

export async function learnWithoutWrites(stage: Stage, lesson: StatementLesson | null): Promise<readonly string[]> {
  const { target, running, state } = stage;
  // Report no operations if writes could go unseen. For example, no proxy sees SQLite statements.
  if (state.tables === undefined || state.tables.strayWork || running.controls.sqlite) return [];
  const seen: SeenOperation[] = [];
  for (const name of Object.keys(target.file.operations)) {
    seen.push({
      name,
      habits: lesson?.byEndpoint.get(name)?.habits,
      samples: await state.tables.samplesOf(name),
      causesEvents: webhooksOf(target.file).length > 0 && !!running.dependencies?.plans.of(name)?.sites.length,
    });
  }
  return withoutWrites(seen);
}

/** Returns no operations unless the service is known to use this database, because it may write to another one. */
export function withoutWrites(all: readonly SeenOperation[]): readonly string[] {
  const isUsed = all.some(({ habits, causesEvents }) => causesEvents || habits?.readsTables || habits?.tables);
  const writesNothing = ({ habits, samples }: SeenOperation): boolean =>
    habits?.tables === null &&
    samples.filter(({ kind }) => kind === "once").length >= SAMPLES_MIN &&
    samples.every(({ writes }) => writes.length === 0);
  return isUsed ? all.filter(writesNothing).map(({ name }) => name) : [];
}
