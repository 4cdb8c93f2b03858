/**
 * Records the writes, commits, and calls of a message handler, and injects a fault at one of them. No other message is
 * in flight meanwhile.
 */

import type { FaultStep } from "../../model/run/fault.ts";
import { siteOf } from "../../model/run/outbound.ts";
import type { HandlerFault, HandlerPoint } from "../../model/run/trial-plan.ts";
import type { Arm } from "../../service/failpoints.ts";
import type { Member } from "../../service/sending/member.ts";
import type { Trial } from "../../service/sending/trial.ts";
import {
  type Passing,
  placeWrittenBy,
  StatementWatch,
  shortName,
  type WatchHooks,
} from "../../service/store-proxy/statement-watch.ts";
import type { ScenarioStage, Stage } from "../run/stage.ts";

type Statement = NonNullable<HandlerPoint["statement"]>;
type Decide = (statement: Statement, ...heard: Parameters<WatchHooks["decide"]>) => ReturnType<WatchHooks["decide"]>;

/** Resolves to the writes, commits, and calls while `send` ran, in order. */
export async function pointsDuring(stage: Stage, send: () => Promise<unknown>): Promise<readonly HandlerPoint[]> {
  const calls = stage.running.dependencies?.log.calls ?? [];
  const earlier = calls.length;
  const seen: { readonly at: number; readonly point: HandlerPoint }[] = [];
  /** The last table that each open transaction has changed. */
  const changed = new Map<object, string>();
  const stop = watchStatements(stage, (statement, passing, _, result) => {
    if (result === undefined) return null;
    const { session, isSplitCommit, statement: parsed } = passing.step;
    const note = (point: HandlerPoint): void => void seen.push({ at: performance.now(), point });
    const place = placeWrittenBy(passing, result);
    if (place !== undefined) note({ kind: "write", place, statement });
    const last = place ?? changed.get(session);
    if (session.isInTransaction && last !== undefined) changed.set(session, last);
    else changed.delete(session);
    if (last !== undefined && !session.isInTransaction && parsed.kind !== "rollback")
      note({ kind: "commit", place: last, statement, isImplicit: isSplitCommit || place !== undefined });
    return null;
  });
  const changesSoFar = async () =>
    (stage.running.controls.sqlite && (await stage.state.tables?.commits()))
      ?.flat()
      .flatMap(({ changes }) => changes) ?? [];
  const known = new Set(await changesSoFar());
  await send().finally(stop);
  for (const { table, kind: verb } of (await changesSoFar()).filter((change) => !known.has(change)))
    seen.push({ at: performance.now(), point: { kind: "write", place: table.name, verb } });
  const made = calls.slice(earlier).filter(({ result }) => result !== "undeclared");
  for (const [index, call] of made.entries()) {
    const place = siteOf(call);
    const nth = made.slice(0, index + 1).filter((one) => siteOf(one) === place).length;
    seen.push({ at: call.at, point: call.noun === null ? { kind: "lookup", place } : { kind: "call", place, nth } });
  }
  return seen.sort((one, other) => one.at - other.at).map(({ point }) => point);
}

interface Failing {
  readonly trial: Trial;
  readonly member: Member;
  readonly fault: HandlerFault;
  send(): Promise<unknown>;
  /** A callback that runs while the handler is paused, right before the fault is injected. */
  meanwhile?(): Promise<void>;
}

/** Sends the message with the fault injected into its handler. Resolves to true if the fault fired. */
export async function underFault(stage: ScenarioStage, failing: Failing): Promise<boolean> {
  const { faults } = stage;
  const { trial, member, send, meanwhile } = failing;
  const { id, at, isAfter } = failing.fault;
  const { statement: due, place, verb } = at;
  const names = trial.namesOf(member);
  if (verb !== undefined) {
    await stage.running.controls.sqlite?.chooseWrite({ table: place, verb });
    return faults.around({ fault: "write-refused", moment: 1 }, names, send);
  }
  if (due === undefined) return id === "kill" ? underKillAtCall(stage, failing) : underFailedCall(stage, failing);
  const kill = member.command === undefined ? "kill-replica" : "kill-command";
  const fault: FaultStep = id === "kill" ? { fault: kill } : { fault: "write-refused" };
  const arm: Arm = (strike) =>
    watchStatements(stage, ({ name, nth }, passing, position) => {
      if (name !== due.name || nth !== due.nth || position !== (isAfter ? "after" : "before")) return null;
      const words = `${id === "kill" ? `${position} ` : ""}${shortName(passing.name)}`;
      // Ignore a failed injection here. Healing the fault throws its error.
      return Promise.resolve(meanwhile?.())
        .then(() => strike(passing.replica, words))
        .then(
          () => (id === "kill" ? "cut" : "refuse"),
          () => "go",
        );
    });
  return faults.around(fault, names, send, arm);
}

/**
 * Starts the outage only when the chosen call is held at the mock, so that it hits no earlier call and no call of a
 * duplicate.
 */
async function underFailedCall({ running, faults }: ScenarioStage, failing: Failing): Promise<boolean> {
  const { trial, member, fault, send, meanwhile } = failing;
  const { place: call, nth = 1 } = fault.at;
  const calls = running.dependencies?.faults;
  if (calls === undefined) return false;
  let release = (): void => undefined;
  let count = 0;
  const held = new Promise<true>((reach) => {
    calls.gate = async (one) => {
      if (siteOf(one) !== call || ++count !== nth) return;
      reach(true);
      await new Promise<void>((resolve) => {
        release = resolve;
      });
    };
  });
  const sent = send();
  try {
    if (!(await Promise.race([held, sent.then(() => false)]))) return false;
    await meanwhile?.();
    const names = trial.namesOf(member);
    const behaviours = [{ do: "outage-before" }] as const;
    return await faults.around({ fault: "processor", operation: names.operation, behaviours, call }, names, () => {
      release();
      return sent;
    });
  } finally {
    calls.gate = undefined;
    release();
  }
}

/** Kills a command during a call. The call takes effect, but the command does not get the response. */
function underKillAtCall(
  { running, faults }: ScenarioStage,
  { trial, member, fault, send }: Failing,
): Promise<boolean> {
  const { place, nth = 1 } = fault.at;
  const calls = running.dependencies?.faults;
  if (calls === undefined) return Promise.resolve(false);
  const arm: Arm = (strike) => {
    let count = 0;
    calls.gate = async (call) => {
      // Ignore a failed injection here. Healing the fault throws its error.
      if (siteOf(call) === place && ++count === nth)
        await strike(call.replica, `during ${place}`).catch(() => undefined);
    };
    return () => {
      calls.gate = undefined;
    };
  };
  return faults.around({ fault: "kill-command" }, trial.namesOf(member), send, arm);
}

/**
 * Calls `decide` for each statement, with its occurrence number among statements of the same name. The returned
 * function stops watching.
 */
function watchStatements({ running }: Stage, decide: Decide): () => void {
  const counts = new Map<string, number>();
  const numbered = new WeakMap<Passing, Statement>();
  return new StatementWatch(running.storeProxies, {
    ownerOf: () => null,
    likelyOwnerOf: () => null,
    decide(passing, position, result) {
      const { namesKeys, text } = passing.step.statement;
      // Name a Redis command by its verb only, because its key differs for each object.
      const name = namesKeys ? text.replace(/ .*/s, "") : passing.name;
      const statement = numbered.get(passing) ?? { name, nth: (counts.get(name) ?? 0) + 1 };
      if (position === "before") counts.set(name, statement.nth);
      numbered.set(passing, statement);
      return decide(statement, passing, position, result);
    },
  }).begin();
}
