/** Learns operations, their chains, and the login from recorded requests, at a service whose data is thrown away. */
import type { Headers } from "../../model/target/operation.ts";
import type { Moved } from "../curl/credentials.ts";
import { type KeyPlace, placeInWords } from "../key-place.ts";
import { isDestructive, onlyReads, rankOf } from "../openapi/meaning.ts";
import { needlessByMethod } from "../proposal/key-need.ts";
import { type Candidate, ranked, type Sample } from "../sample.ts";
import type { Traffic } from "../traffic.ts";
import { callerOf, type RecordedCaller } from "./caller.ts";
import { type Chain, chainOf, neededBy } from "./chain.ts";
import { Linking } from "./linking.ts";
import { Player } from "./player.ts";
import type { Recorded, Recording } from "./recorded.ts";
import { candidateOf, withNewValues, withSmallAmounts } from "./recorded-candidate.ts";
import { type Refused, Replay } from "./replay.ts";
import { rolesOf } from "./roles.ts";
import { endsSession, isAboutAccount, isLogin, isWrite, lineOf, pathOf } from "./routes.ts";
import type { Secrets } from "./secrets.ts";
import type { Linked, Step } from "./step.ts";
import { ChainWriter } from "./written-chain.ts";

export interface Wishes {
  /** The headers that the user gave for the caller. They replace the recorded ones. */
  readonly headers: Headers;
  readonly key: KeyPlace | null;
  /** The lines that the user chose. Empty: `init` chooses. */
  readonly requests: readonly Pick<Sample, "method" | "path">[];
  readonly maySeed: boolean;
  readonly hasLimits: boolean;
  readonly signUps: () => Promise<readonly Recorded[]>;
}

export interface Learned {
  readonly candidates: readonly Candidate[];
  readonly caller: RecordedCaller | null;
  readonly unfinished: readonly (Candidate & { readonly reason: string })[];
  /** The lines of the writes that need no key. */
  readonly needless: readonly string[];
  readonly variables: readonly Moved[];
}

/** Each operation that is tried costs about 70 requests, and makes a run longer. */
const TRIED_MAX = 8;
/** A test suite sends one operation many times, and the first few show all that it needs. */
const PER_LINE_MAX = 6;
const REPLAYED_MAX = 300;
const CREDENTIALS = "record the registration and the login too, or give --header 'authorization: Bearer ${env:NAME}'";

export async function learnTraffic(
  traffic: Traffic,
  recording: Recording,
  secrets: Secrets,
  wishes: Wishes,
): Promise<Learned> {
  const player = new Player(traffic, wishes.headers);
  const replay = new Replay(player, secrets, recording.defaults ?? {});
  const all = recording.requests.map((one) => withoutHeaders(one, wishes.headers));
  await replay.run(worthSending(all), wishes.signUps);
  const roles = await rolesOf(replay.steps, player);
  const plainOf = (one: Linked, sample = one.request): Candidate =>
    candidateOf(one.recorded.request, sample, wishes.key);
  const writes = operationsIn(all, replay).filter((one) => isWanted(one, wishes));
  const needless = writes.filter((one) => !hasKey(one) && (needlessByMethod(one.request) || onlyReads(described(one))));
  const offered = ranked(
    writes.filter((one) => !needless.includes(one) && (hasKey(one) || !isAboutAccount(one.request))),
    (one) => 1000 * Number("reason" in one) + 100 * Number(!hasKey(one)) + rankOf(described(one)),
  );
  const open = offered.filter((one) => !("reason" in one) || one.lacks === "data");
  const place = open[0] && placeInWords(plainOf(open[0]).key);
  const chosen = open.filter((one) => !hasKey(one) || placeInWords(plainOf(one).key) === place).slice(0, TRIED_MAX);
  const chains = new Map<Linked, Chain>();
  for (const one of offered) {
    const isTried = chosen.includes(one) && "reply" in one;
    chains.set(one, isTried ? await chainOf(one, roles, player) : { steps: neededBy([one], roles), isPrepared: false });
  }
  const inFile = chosen.flatMap((one) => [one, ...(chains.get(one)?.steps ?? [])]);
  const caller = chosen[0] === undefined ? null : callerOf(chosen[0], inFile, roles, wishes.maySeed);
  const writer = new ChainWriter(roles, caller ?? { written: {}, headers: {} }, inFile);
  const writtenOf = (one: Linked): Candidate => plainOf(one, writer.sampleOf(one, chains.get(one)?.steps ?? []));
  const candidates: Candidate[] = [];
  for (const one of chosen) {
    const role = "reply" in one ? roles.get(one) : undefined;
    const candidate = role && "reply" in one ? await withNewValues(writtenOf(one), one, role, player) : writtenOf(one);
    const isLimited = wishes.hasLimits || chains.get(one)?.isPrepared;
    candidates.push(
      isLimited && (hasKey(one) || !candidate.samples[0].ownSetup) ? withSmallAmounts(candidate) : candidate,
    );
  }
  const reasonOf = (one: Step | Refused): string => {
    if ("reason" in one) return one.lacks === "credentials" ? `${one.reason}: ${CREDENTIALS}` : one.reason;
    const choice = `give it a file of its own with --request '${lineOf(one.recorded.request)}'`;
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
    unfinished: [...failedLogins, ...offered.filter((one) => !chosen.includes(one))].map((one) => ({
      ...writtenOf(one),
      reason: reasonOf(one),
    })),
    needless: needless.map(({ recorded }) => lineOf(recorded.request)),
    variables: secrets.movedIn([candidates, caller?.written]),
  };
}

/** A request that failed when it was recorded is a test of a refusal, unless its route has no other. */
function worthSending(all: readonly Recorded[]): readonly Recorded[] {
  const hasFailed = ({ reply }: Recorded): boolean => (reply?.status ?? 0) >= 400;
  const working = new Set(all.filter((one) => !hasFailed(one)).map(({ request }) => lineOf(request)));
  const counts = new Map<string, number>();
  const sent = all.filter((one) => {
    const { request, problem } = one;
    const line = lineOf(request);
    if (problem !== undefined || request.method === "DELETE" || endsSession(request)) return false;
    if (hasFailed(one) && working.has(line)) return false;
    counts.set(line, (counts.get(line) ?? 0) + 1);
    return (counts.get(line) ?? 0) <= PER_LINE_MAX;
  });
  const kept = new Set(ranked(sent, ({ request }) => Number(!isWrite(request))).slice(0, REPLAYED_MAX));
  // Only traffic that really happened shows that later requests survive a cancellation.
  const isHarmful = (one: Recorded): boolean =>
    one.captures !== undefined && isWrite(one.request) && isDestructive(described(one));
  return ranked(
    sent.filter((one) => kept.has(one)),
    (one) => Number(isHarmful(one)),
  );
}

/** One request for each line: the first that worked. */
function operationsIn(all: readonly Recorded[], replay: Replay): readonly (Step | Refused)[] {
  const unsent = all
    .filter((one) => !replay.refused.has(one))
    .map((one): Refused => {
      const { request, links } = new Linking(one, replay, {});
      return {
        recorded: one,
        request,
        links,
        lacks: "value",
        reason: one.problem ?? "init does not send it, because later requests may need what it removes",
      };
    });
  const steps = replay.steps.filter(({ recorded }) => all.includes(recorded));
  const each = [...steps, ...replay.refused.values(), ...unsent];
  const firsts = new Map(each.toReversed().map((one) => [lineOf(one.recorded.request), one]));
  return each.filter(
    (one) => firsts.get(lineOf(one.recorded.request)) === one && isWrite(one.request) && !endsSession(one.request),
  );
}

function isWanted({ recorded }: Linked, { requests }: Wishes): boolean {
  const lines = requests.map((one) => lineOf({ ...one, headers: {}, body: "" }));
  return lines.length === 0 || lines.includes(lineOf({ ...recorded.request, body: "" }));
}

function hasKey({ request }: Linked): boolean {
  return !isLogin(request) && JSON.stringify(request).includes("${key}");
}

function described(one: Recorded | Linked): Parameters<typeof rankOf>[0] {
  const { request } = "recorded" in one ? one.recorded : one;
  return { method: request.method, ownPath: pathOf({ path: lineOf(request).replace(/^\w+ /, "") }), operation: {} };
}

function withoutHeaders(recorded: Recorded, given: Headers): Recorded {
  const own = Object.entries(recorded.request.headers).filter(([name]) => !(name in given));
  return { ...recorded, request: { ...recorded.request, headers: Object.fromEntries(own) } };
}
