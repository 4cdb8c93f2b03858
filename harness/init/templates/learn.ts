/**
 * Learns the operations, their setup steps, and the login by replaying recorded requests against a service with
 * temporary data.
 */

import type { Refusal } from "../../core/fail.ts";
import { parseJson, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { shellWord } from "../../core/shell-word.ts";
import { isAboutAccount, isLogin, isWrite, lineOf } from "../../http/actions/request/routes.ts";
import { slotsOf } from "../../http/actions/slots.ts";
import type { Moved } from "../../http/curl/credentials.ts";
import { type KeyPlace, placeInWords } from "../../http/samples/key-place.ts";
import { looksScheduled } from "../../http/samples/route-words.ts";
import { type Candidate, leavesIn, ranked, type Sample, type Written } from "../../http/samples/sample.ts";
import type { Traffic } from "../../http/traffic.ts";
import { hasKey } from "../../journeys/recordings/linking/keyed.ts";
import { Player } from "../../journeys/recordings/linking/player.ts";
import { isSecretSlot, type Secrets } from "../../journeys/recordings/linking/secrets.ts";
import type { Linked, Step } from "../../journeys/recordings/linking/step.ts";
import type { Recorded, Recording } from "../../journeys/recordings/recorded.ts";
import type { Headers } from "../../model/target/operation.ts";
import { onlyReads, rankOf } from "../openapi/meaning.ts";
import { needlessByMethod } from "../proposal/key-need.ts";
import { callerOf, type RecordedCaller, secondUserOf } from "./caller.ts";
import { type Chain, chainOf, neededBy } from "./chain.ts";
import { described, operationsIn, worthSending } from "./chosen-requests.ts";
import { fundingOf } from "./funds.ts";
import { candidateOf, withNewValues, withSmallAmounts } from "./recorded-candidate.ts";
import { type Refused, Replay } from "./replay.ts";
import { type Roles, rolesOf } from "./roles.ts";
import { ChainWriter } from "./written-chain.ts";

export interface Wishes {
  /** The headers that the user gave for the caller. They replace the recorded ones. */
  readonly headers: Headers;
  readonly key: KeyPlace | null;
  /** The routes that the user chose. If empty, `init` chooses. */
  readonly requests: readonly Pick<Sample, "method" | "path">[];
  readonly maySeed: boolean;
  readonly hasLimits: boolean;
  /** The route paths found in the service's code. */
  readonly routes: readonly string[];
  readonly signUps: () => Promise<readonly Recorded[]>;
}

export interface Learned {
  readonly candidates: readonly Candidate[];
  readonly caller: RecordedCaller | null;
  readonly second: Awaited<ReturnType<typeof secondUserOf>>;
  readonly unfinished: readonly (Candidate & { readonly reason: string; readonly refusal: Refusal | undefined })[];
  /** The routes of the writes that need no key. */
  readonly needless: readonly string[];
  readonly variables: readonly Moved[];
}

/** The most operations to try. Each costs about 70 requests, and makes later runs longer. */
const TRIED_MAX = 8;
const CREDENTIALS = "record the registration and the login too, or give --header 'authorization: Bearer ${env:NAME}'";

export async function learnTraffic(
  traffic: Traffic,
  recording: Recording,
  secrets: Secrets,
  wishes: Wishes,
): Promise<Learned> {
  const player = new Player(traffic, wishes.headers);
  const replay = new Replay(player, secrets, recording.defaults ?? {}, wishes.routes);
  const all = recording.requests.map((one) => withWishes(one, wishes));
  await replay.run(worthSending(all), wishes.signUps);
  await replay.dropSwitches((one) => wishes.requests.length > 0 && isWanted(one, wishes));
  const replayed = await rolesOf(replay.steps, player);
  const plainOf = (one: Linked, sample = one.request): Candidate =>
    candidateOf(one.recorded.request, sample, wishes.key);
  const writes = operationsIn(all, replay).filter((one) => isWanted(one, wishes));
  const needless = writes.filter(
    (one) => !hasKey(one) && (needlessByMethod(one.request) || onlyReads(described(one.recorded.request))),
  );
  const offered = ranked(
    writes.filter((one) => !needless.includes(one) && (hasKey(one) || !isAboutAccount(one.request))),
    (one) => 1000 * Number(!hasKey(one)) + 100 * Number("reason" in one) + rankOf(described(one.recorded.request)),
  );
  const likely = offered.filter((one) => !("reason" in one) || one.lacks === "data");
  // In these requests, a variable without a value got a generated id. A seed can create the row for that id.
  const unfilled = offered.filter((one) => hasKey(one) && replay.refused.get(one.recorded)?.lacks === "value");
  const open = likely.some(hasKey) ? likely : [...unfilled, ...likely];
  const place = open[0] && placeInWords(plainOf(open[0]).key);
  const chosen = open
    .filter((one) => !setsPin(one))
    .filter((one) => !hasKey(one) || placeInWords(plainOf(one).key) === place)
    .slice(0, TRIED_MAX);
  const { roles, deposits } = await fundingOf(
    chosen.filter((one) => "reply" in one),
    replayed,
    player,
  );
  const chains = new Map<Linked, Chain>();
  for (const one of offered) {
    const isTried = chosen.includes(one) && "reply" in one;
    chains.set(
      one,
      isTried ? await chainOf(one, roles, deposits, player) : { steps: neededBy([one], roles), isPrepared: false },
    );
  }
  const inFile = chosen.flatMap((one) => [one, ...(chains.get(one)?.steps ?? [])]);
  const may = { seed: wishes.maySeed, logIn: Object.keys(wishes.headers).length === 0 };
  const caller = chosen[0] === undefined ? null : callerOf(chosen[0], inFile, roles, may);
  const writer = new ChainWriter(roles, caller ?? { written: {}, headers: {} }, inFile);
  const writtenOf = (one: Linked): Candidate => plainOf(one, writer.sampleOf(one, chains.get(one)?.steps ?? []));
  const candidates: Candidate[] = [];
  const whyDropped = new Map<Linked, string>();
  for (const one of chosen) {
    if (whyDropped.has(one)) continue;
    const role = "reply" in one ? roles.get(one) : undefined;
    const users = chosen.filter((other) => role?.isShared && chains.get(other)?.steps.includes(one as Step));
    const renewed = async (isSetup: boolean): Promise<Candidate | null> =>
      role && "reply" in one
        ? withNewValues(writtenOf(one), one, { role, mayBeKey: !chosen.some(hasKey), isSetup }, player)
        : writtenOf(one);
    let candidate = await renewed(users.length > 0);
    // Keeps the operation with a key, and drops the keyless ones that depend on it. They could pass and hide that the
    // key was never tested.
    if (candidate === null && hasKey(one) && !users.some(hasKey)) {
      for (const user of users)
        whyDropped.set(user, `it needs ${lineOf(one.recorded.request)}, which worked only once`);
      candidate = await renewed(false);
    }
    if (candidate === null) {
      whyDropped.set(one, "it works only once, and the other operations need it in the user's `setup`");
      continue;
    }
    const isLimited = wishes.hasLimits || chains.get(one)?.isPrepared;
    const isScheduled = !hasKey(one) && looksScheduled(one.request.path, leavesIn(one.request.body).length > 0);
    candidates.push({
      ...(isLimited && (hasKey(one) || !candidate.samples[0].ownSetup) ? withSmallAmounts(candidate) : candidate),
      hasWorked: "reply" in one,
      ...(isScheduled && { keyless: { setups: setupsBefore(one, chains, roles, writer) } }),
    });
  }
  const reasonOf = (one: Step | Refused): string => {
    if ("reason" in one) return one.lacks === "credentials" ? `${one.reason}: ${whyLockedOut(replay)}` : one.reason;
    if (setsPin(one)) return "it has no key, and only sets a PIN that other requests may need";
    const choice = `give it a file of its own with --request ${shellWord(lineOf(one.recorded.request))}`;
    const isElsewhere = hasKey(one) && placeInWords(plainOf(one).key) !== place;
    return `${isElsewhere ? "its key is at another place" : `init tries ${TRIED_MAX} operations`}: ${choice}`;
  };
  const failedLogins = replay.steps.some(({ request }) => isLogin(request))
    ? []
    : writes.filter((one) => "reason" in one && isAboutAccount(one.request) && !offered.includes(one));
  secrets.settle([candidates, caller?.written]);
  return {
    candidates,
    caller,
    second: caller && (await secondUserOf(caller, inFile, roles, player)),
    unfinished: [...failedLogins, ...offered.filter((one) => !chosen.includes(one) || whyDropped.has(one))].map(
      (one) => ({
        ...writtenOf(one),
        reason: whyDropped.get(one) ?? reasonOf(one),
        refusal: "reason" in one ? one.refusal : undefined,
      }),
    ),
    needless: needless.map(({ recorded }) => lineOf(recorded.request)),
    variables: secrets.movedIn([candidates, caller?.written]),
  };
}

function whyLockedOut({ steps, refused }: Replay): string {
  const login = [...refused.values()].find(({ request }) => isLogin(request));
  const signUp = [...refused.values()].find(({ request }) => isAboutAccount(request) && !isLogin(request));
  if (signUp !== undefined && !steps.some(({ request }) => isAboutAccount(request)))
    return `the recorded registration ${lineOf(signUp.request)} was refused. Record again from the first page, or create a user with --prepare '<command>'`;
  return login === undefined || steps.some(({ request }) => isLogin(request))
    ? CREDENTIALS
    : `the recorded login ${lineOf(login.request)} was refused. Record the registration too, or create its user with --prepare '<command>'`;
}

/**
 * Returns the setups to try for the scheduled request `run`. Any recorded write may create work for it. The last write
 * before `run` is the most likely, so it comes first.
 */
function setupsBefore(
  run: Linked,
  chains: ReadonlyMap<Linked, Chain>,
  roles: Roles,
  writer: ChainWriter,
): readonly Written[] {
  const steps = [...roles.keys()];
  const makers = steps.filter((one) => one !== run && chains.has(one) && !roles.get(one)?.isShared).toReversed();
  return ranked(makers, (one) => Number(steps.indexOf(one) > steps.indexOf(run as Step))).flatMap((one) =>
    [writer.sampleOf(run, [...(chains.get(one)?.steps ?? []), one]).ownSetup].filter((setup) => setup !== undefined),
  );
}

function setsPin(one: Linked): boolean {
  const fields = slotsOf(one.request).filter(({ kind }) => kind === "field");
  return !hasKey(one) && fields.length > 0 && fields.every(isSecretSlot) && /(^|[^a-z])pin\b/i.test(one.request.path);
}

function isWanted({ recorded }: Linked, { requests }: Wishes): boolean {
  const lines = requests.map((one) => lineOf({ ...one, headers: {}, body: "" }));
  return lines.length === 0 || lines.includes(lineOf({ ...recorded.request, body: "" }));
}

/** The user's headers replace the recorded ones, and the key location that the user gave gets a fresh key each time. */
function withWishes(recorded: Recorded, { headers: given, key }: Wishes): Recorded {
  const { request } = recorded;
  const own = Object.entries(request.headers).filter(([name]) => !(name in given));
  const inHeader = key !== null && "header" in key && isWrite(request) && { [key.header.toLowerCase()]: "${key}" };
  const isInBody = key !== null && "body" in key && valueAt(parseJson(request.body), key.body) !== undefined;
  const body = isInBody ? withValue(request.body, key.body, "${key}") : request.body;
  return { ...recorded, request: { ...request, headers: { ...Object.fromEntries(own), ...inHeader }, body } };
}
