/** Tests Stripe's webhook. Each operation that leads to events becomes a group of related messages. */

import { Failure } from "../../core/fail.ts";
import type { RelatedGroup } from "../../model/run/related.ts";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { ChangeLog } from "../../probes/tables/change-log.ts";
import type { Member } from "../related/group.ts";
import { ObjectWatch } from "../related/object-watch.ts";
import { recordOf, settle } from "../related/run-groups.ts";
import type { TrialTools } from "../related/trial.ts";
import { type Logs, openLogs } from "../tables/open-logs.ts";
import { isSameFact } from "./facts.ts";
import { checkAccepted, type FirstFlow, firstFlow, remarksOn } from "./first-flow.ts";
import { Flow } from "./flow.ts";
import { FlowPlayer } from "./flow-player.ts";
import { activeMessages, pausesOf } from "./flow-survey.ts";
import { playTrials } from "./flow-trials.ts";

const IGNORED =
  "the target acknowledged Stripe's events, and none changed a table or made a call. Check `secret` in `webhook`, and add an operation whose events it handles";

interface Played {
  readonly group: RelatedGroup;
  /** No event had a visible effect, so the trials show only what the request and the return do. */
  readonly isIgnored: boolean;
}

/** `rounds`: how often a race is repeated. */
export async function runFlows(rounds: number, tools: TrialTools): Promise<void> {
  const { stage, scenario } = tools;
  const { target, running, sessions, journal, now } = stage;
  const feed = running.dependencies?.log.news;
  if (feed === undefined || sessions.events === undefined) return;
  const { operations, deliveries } = target.file;
  const played: Played[] = [];
  for (const name of Object.keys(operations)) {
    if (deliveries?.[name] !== undefined || target.onlyMembers?.includes(name)) continue;
    const flow = new Flow(stage, name);
    const opened: ChangeLog[] = [];
    feed.otherwise = flow.listener;
    try {
      const first = await firstFlow(flow, tools);
      checkAccepted(flow, first);
      if (first.messages.length + first.setupEvents === 0) continue;
      played.push(await runFlow(flow, first, rounds, tools, await openLogs(stage, false, opened)));
    } finally {
      feed.otherwise = null;
      await Promise.all(opened.map((log) => log[Symbol.asyncDispose]()));
    }
  }
  if (played.length === 0)
    throw new Failure(
      "not-ready",
      "no operation made an event at Stripe, so `webhook` cannot be tested: add an operation that starts a payment, or more types to `webhook.events`",
    );
  const unused = played.every(({ isIgnored }) => isIgnored) ? [IGNORED] : [];
  for (const { group } of played) {
    const obstacles = [...group.obstacles, ...unused.splice(0)];
    journal.record({ type: "related", at: now(), scenario, group: { ...group, obstacles } });
  }
}

async function runFlow(flow: Flow, first: FirstFlow, rounds: number, tools: TrialTools, logs: Logs): Promise<Played> {
  const { running, secrets } = tools.stage;
  const [beganMs, beganAt] = [Date.now(), performance.now()];
  const watch = new ObjectWatch(tools.stage, logs.logs);
  const [proxy] = running.storeProxies;
  const playAll = async (isLate: boolean) => {
    const player = new FlowPlayer(flow, first, tools, watch);
    player.pauses = await pausesOf(player, isLate);
    const { members, inboxes } = await activeMessages(player);
    await playTrials({ player, members, inboxes, proxy, rounds });
    return { player, members };
  };
  let { player, members } = await playAll(false);
  let { isQuiet, quietMs } = await settle(watch, beganAt);
  // A worker that polls slowly shows only now.
  if (quietMs > 0) {
    ({ player, members } = await playAll(true));
    isQuiet = await watch.untilQuiet(Math.max(player.pauses.afterMessageMs, EFFECT_WITHIN_MS));
  }
  const remarks = remarksOn(flow, first);
  const tables = logs.logs.flatMap((log) => log.tables().map(({ name }) => name));
  const unheld =
    proxy === undefined ? ["no commit was held for an event, because no store proxy sees the database"] : [];
  const omitted = [...logs.omitted(), ...remarks.omitted, ...unheld];
  const group = { ...player.group, members: [flow.request, ...members] };
  const found = await recordOf(group, tools, { watch, trials: player.trials, beganMs, tables, omitted, isQuiet });
  const obstacles = [...found.obstacles, ...remarks.obstacles.map((text) => redacted(text, secrets))];
  const hasWritten = [...player.places.keys()].some((one) => one.way === "webhook" && members.includes(one));
  return {
    group: { ...found, obstacles, sameFacts: sameFactsAmong(group.members, first) },
    isIgnored: !hasWritten && found.queries.length === 0,
  };
}

/** The request comes first. It announces what its own calls have done. */
function sameFactsAmong(all: readonly Member[], { echoes }: FirstFlow): readonly (readonly [string, string])[] {
  return all.flatMap((one, index) =>
    all
      .slice(index + 1)
      .filter((other) => (index === 0 ? echoes.includes(other) : isSameFact(one, other)))
      .map((other) => [one.name, other.name] as const),
  );
}
