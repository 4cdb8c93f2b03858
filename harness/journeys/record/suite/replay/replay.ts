/**
 * Sends the requests of a suite to the real service, and records them like those of a smoke test. A request first runs
 * on the rows of its test. If those are unknown or are not enough, it runs after the requests that came before it.
 * The process of the tests serves no trial, because its mocks may hide a race.
 */

import type { SuiteGap } from "../../../../model/run/route-facts.ts";
import { redacted } from "../../../../model/target/secrets.ts";
import type { JourneyContext } from "../../../journey-context.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import type { Exchanged } from "../../record-test.ts";
import type { Work } from "../../seen-jobs.ts";
import type { Harvest, LoggedRequest, NamedRequest } from "../harvest.ts";
import { OrderedReplay } from "./in-order.ts";
import { replayOnRows } from "./on-rows.ts";
import { asNearUsers } from "./other-users.ts";
import { type Refusal, type ReplayResult, WRITES_NOTHING, writtenBy } from "./replay-tools.ts";
import { openServiceClient } from "./service-client.ts";
import { Signer } from "./signer.ts";

const REPLACED_MAX = 3;

export interface Replayed {
  readonly exchanges: readonly (Exchanged & Work)[];
  /** The routes of which some or all requests did not replay. */
  readonly gaps: readonly SuiteGap[];
}

/** `start`: the state of the stores after the start of the service. */
export async function replay(
  harvest: Harvest,
  service: JourneyContext,
  target: RestorableTarget,
  start: Checkpoint,
  pauseMs: number,
): Promise<Replayed> {
  const linker = await service.loadSuiteLinker?.();
  if (linker === undefined) throw new Error("this command cannot replay a test suite");
  await using client = await openServiceClient(service, target, pauseMs, linker);
  const tell = (index: number, count: number) =>
    service.trialWatch?.tell(`sending the requests of the suite to the service: ${index + 1} of ${count}`);
  const tools = { target, start, client, linker, signer: new Signer(service.target, linker), tell };
  const onRows = await replayOnRows(harvest.ways, tools);
  const tested = writingRoutesIn(onRows);
  const open = [
    ...onRows.refusals.flatMap(({ request, reason }) => (reason === WRITES_NOTHING ? [] : request)),
    ...harvest.gaps,
  ];
  // Without rows, only a replay shows which routes write.
  const isWanted = ({ route }: LoggedRequest) =>
    harvest.ways.length === 0 || (!tested.has(route) && open.some((one) => one.route === route));
  const inOrder = harvest.log.some(isWanted)
    ? await new OrderedReplay(harvest.log, tools).replay(isWanted)
    : { sequences: [], refusals: [] };
  const ordered = writingRoutesIn(inOrder);
  const refusals = [
    ...onRows.refusals.filter(({ request }) => !ordered.has(request.route)),
    ...inOrder.refusals,
  ].filter(({ request: { route }, reason }) => reason !== WRITES_NOTHING || !(tested.has(route) || ordered.has(route)));
  const untried = harvest.gaps.filter(
    ({ route }) => !ordered.has(route) && refusals.every(({ request }) => request.route !== route),
  );
  const usersNear = ({ route, atMs }: NamedRequest) => {
    // The accepted copy may have a token that was signed again, so start from the request of the test.
    const tested = harvest.ways.flat().find((one) => one.route === route && one.atMs === atMs);
    return (tested ? asNearUsers(tested, harvest.log) : []).map((one) => tools.signer.withKnownKey(one).headers);
  };
  return {
    exchanges: [...onRows.sequences, ...inOrder.sequences].flatMap((accepted, sequence) =>
      accepted.map(({ exchange, request }) => ({
        ...exchange,
        inSuite: { route: request.route, alias: request.alias, wordedRoute: request.wordedRoute, sequence },
        ...(accepted.length === 1 && { nearUsers: usersNear(request) }),
      })),
    ),
    gaps: [...refusals.map(gapOf), ...untried].map((gap) => ({
      ...gap,
      reason: redacted(gap.reason, service.secrets),
    })),
  };
}

function writingRoutesIn({ sequences }: ReplayResult): ReadonlySet<string> {
  return new Set(sequences.flat().flatMap((one) => (writtenBy(one).length > 0 ? one.request.route : [])));
}

function gapOf({ request: { route, replaced = [] }, reason }: Refusal): SuiteGap {
  if (reason === WRITES_NOTHING) return { route, reason, writesNothing: true };
  // A replaced login explains most refusals.
  const named = [...new Set(replaced)].sort(
    (one, other) => Number(/auth|user/i.test(other)) - Number(/auth|user/i.test(one)),
  );
  return {
    route,
    reason: named.length === 0 ? reason : `${reason}. The test ${named.slice(0, REPLACED_MAX).join(", and ")}`,
  };
}
