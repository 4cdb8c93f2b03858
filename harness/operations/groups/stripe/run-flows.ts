/** Tests Stripe's webhook. Each operation that leads to events becomes a group of related messages. */

import { Failure } from "../../../core/fail.ts";
import type { RelatedGroup } from "../../../model/run/related.ts";
import type { RelatedStep } from "../../../model/run/scenario.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { flowPlan } from "../../plan/trials/flow-trials.ts";
import { isSameFact, RETURN } from "../../plan/trials/stripe-facts.ts";
import type { ScenarioStage } from "../../run/stage.ts";
import type { Bookings } from "../related/bookings.ts";
import type { Course } from "../related/course.ts";
import { runGroup } from "../related/group-run.ts";
import { AT_ONCE, ObjectRunner } from "../related/object-runner.ts";
import { checkAccepted, type FirstFlow, firstFlow, remarksOn } from "./first-flow.ts";
import { Flow } from "./flow.ts";
import { paceOf } from "./flow-pace.ts";
import { surveyOf } from "./flow-survey.ts";

const IGNORED =
  "the service acknowledged Stripe's events, and none changed a table or made a call. Check `secret` in `webhook`, and add an operation whose events it handles";
const UNHELD = "no commit was held for an event, because no store proxy sees the database";

interface Played {
  readonly group: RelatedGroup;
  /** True if no event had a visible effect. The trials then test only the request and the return page. */
  readonly isIgnored: boolean;
}

export async function runFlows(step: RelatedStep, stage: ScenarioStage): Promise<void> {
  const { scenario, target, running, sessions, journal, now } = stage;
  const feed = running.dependencies?.log.news;
  if (feed === undefined || sessions.events === undefined) return;
  const { operations, deliveries } = target.file;
  const played: Played[] = [];
  const record = (group: RelatedGroup): void => journal.record({ type: "related", at: now(), scenario, group });
  for (const name of Object.keys(operations).filter((one) => one === (step.only?.group ?? one))) {
    if (deliveries?.[name] !== undefined || target.onlyMembers?.includes(name)) continue;
    const flow = new Flow(stage, name);
    feed.otherwise = flow.listener;
    try {
      const first = await firstFlow(flow, stage);
      checkAccepted(flow, first);
      if (first.messages.length + first.ofSetup.length === 0) continue;
      const one = await runFlow(flow, first, step, stage);
      played.push(one);
      // Record each flow at once, so that an interrupted run keeps it.
      if (!one.isIgnored) record(one.group);
    } finally {
      feed.otherwise = null;
    }
  }
  if (played.length === 0 && step.only === undefined)
    throw new Failure(
      "not-ready",
      "no operation made an event at Stripe, so `webhook` cannot be tested: add an operation that starts a payment, or more types to `webhook.events`",
    );
  const unused = step.only === undefined && played.every(({ isIgnored }) => isIgnored) ? [IGNORED] : [];
  for (const { group, isIgnored } of played)
    if (isIgnored) record({ ...group, obstacles: [...group.obstacles, ...unused.splice(0)] });
}

async function runFlow(flow: Flow, first: FirstFlow, step: RelatedStep, stage: ScenarioStage): Promise<Played> {
  const remarks = remarksOn(flow, first);
  let hasWritten = false;
  const courseOf = async (bookings: Bookings, isLate = false): Promise<Course> => {
    const runner = new ObjectRunner(stage, flow, bookings, { ...AT_ONCE, afterSetupMs: first.afterSetupMs });
    runner.pace = await paceOf(runner, [flow.name, ...first.messages], isLate);
    const { stories, shape, omitted } = await surveyOf(flow, first, runner, step.rounds);
    const names = new Set(stories.flatMap(({ members }) => members));
    flow.members = [flow.request, ...[...names].map((one) => flow.member(one))];
    hasWritten = [...shape.places.keys()].some((one) => one !== RETURN);
    return {
      runner,
      plan: flowPlan(stories, shape),
      omitted: [...remarks.omitted, ...omitted, ...(shape.canHoldCommits ? [] : [UNHELD])],
      // Start again with pauses. A worker that polls slowly is detected only after the trials.
      slowedBy: () => courseOf(bookings, true),
    };
  };
  const group = await runGroup(step, stage, courseOf, (found) => ({
    ...found,
    obstacles: [...found.obstacles, ...remarks.obstacles.map((text) => redacted(text, stage.secrets))],
    sameFacts: sameFactsAmong(found.members, first),
  }));
  return { group, isIgnored: !hasWritten && group.queries.length === 0 };
}

/**
 * The pairs of members that report the same fact. The first member is the request, which pairs with the events of its
 * own calls.
 */
function sameFactsAmong(all: readonly string[], { echoes }: FirstFlow): readonly (readonly [string, string])[] {
  return all.flatMap((one, index) =>
    all
      .slice(index + 1)
      .filter((other) => (index === 0 ? echoes.includes(other) : isSameFact(one, other)))
      .map((other) => [one, other] as const),
  );
}
