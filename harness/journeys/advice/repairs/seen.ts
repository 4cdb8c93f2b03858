/** The input and the output of the rules that suggest fixes. */

import type { Recorded } from "../../../model/run/history.ts";
import type { TracedStatement, TracedStep } from "../../../model/run/trace.ts";
import { isPattern } from "../../../model/run/writes.ts";
import { shortStatement } from "../../../model/text/short-statement.ts";
import { deedsOf } from "../../../report/trace/deeds.ts";
import { type Deed, isAt, isLasting, isStatement, type Remark } from "../../../report/trace/timeline.ts";
import { cleanOf } from "../../judge/right-ends.ts";
import type { FailedTrial } from "../failed-trial.ts";

export type Statement = Deed<TracedStatement>;

export interface Seen extends FailedTrial {
  readonly deeds: readonly Deed[];
  readonly statements: readonly Statement[];
  /** `first` holds the statements of the trial's first request, and `last` those of its last request. */
  readonly first: readonly Statement[];
  readonly last: readonly Statement[];
  /** The committed writes and the calls to the tables and endpoints whose final state is wrong. */
  readonly effects: readonly Deed[];
  /** Whether one transaction could cover the whole request: it makes no outgoing call, and writes to one SQL database. */
  readonly fitsTransaction: boolean;
}

export interface Repair {
  readonly id: string;
  readonly title: string;
  /** One step in each line. */
  readonly text: string;
  readonly facts: string[];
  /** The traced statement or call whose code must change. */
  readonly about: TracedStep | undefined;
  /** Annotations that the report prints beside the steps of the trace. */
  readonly notes?: readonly Remark[];
  /** The write that causes a lost update. Other routes that run the same source line have the same defect. */
  readonly sharedStep?: TracedStep;
  /** It rewrites the code for keys, and so covers the other failures of that code. */
  readonly isWholeClaim?: true;
  /** The ids of the repairs that it includes, on its own route. */
  readonly includes?: readonly string[];
}

const QUOTED_CHARACTERS = { wanted: 100, most: 200 };

export function seenIn(failed: FailedTrial): Seen {
  const { history, group, trial, route } = failed;
  const { trace, attempts } = history;
  const deeds = deedsOf(history, trace?.steps ?? [], attempts);
  const statements = deeds.filter(isStatement);
  const madeBy = (request: Recorded | undefined) =>
    statements.filter(({ makers }) => makers.length === 1 && makers[0] === request);
  const { changes = [] } = cleanOf(group, [group.name])?.end ?? {};
  return {
    ...failed,
    deeds,
    statements,
    first: madeBy(attempts[0]),
    last: madeBy(attempts.at(-1)),
    effects: deeds.filter((one) => isLasting(one) && isAt(one, route.places)),
    fitsTransaction:
      trial.hasOneDatabase === true &&
      changes.every(({ kind, place }) => kind !== "call" && !isPattern(place) && !place.includes(":")),
  };
}

/** Whether the trial's first request got a success. A duplicate may have had its response earlier. */
export function isFirstAccepted({ trial, history: { attempts } }: Seen): boolean {
  const earlier = attempts.filter(({ completedAt }) => completedAt < (attempts[0]?.completedAt ?? 0));
  return trial.end.responses[earlier.length]?.reading === "success";
}

/** Whether the request that sent the statement has failed, or was refused. */
export function hasNoSuccess({ makers }: Statement): boolean {
  return makers.some(({ outcome }) => outcome.kind !== "responded" || outcome.status >= 400);
}

export function quoted({ step }: Statement): string {
  return `\`${shortStatement(step.text, QUOTED_CHARACTERS.wanted, QUOTED_CHARACTERS.most)}\``;
}

export function tablesOf({ step }: Statement): readonly string[] {
  return [...step.reads, ...step.writes];
}

/** Returns the time at which a step became visible to other connections, or Infinity if its transaction never ended. */
export function committedAt({ step, end }: Deed): number {
  const isOpen = end === undefined && step.type === "statement" && step.staysOpen;
  return isOpen ? Infinity : ((end ?? step).endedAt ?? Infinity);
}
