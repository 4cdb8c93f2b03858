/** Measures a route's identity: the parts of its request whose change makes it run again. */
import { onceFor } from "../../../../core/once-for.ts";
import type { RouteIdentity } from "../../../../model/run/route-identity.ts";
import type { TrialFamily } from "../../../../model/run/trial-identity.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { bisect, type Reaction } from "../../../record/identity/bisect.ts";
import { freshId, isNamedAsId, isOfCaller } from "../../../record/identity/client-ids.ts";
import { type Probe, probeOf } from "../../../record/identity/probe.ts";
import { partInWords, partsOf, type RequestPart, withId } from "../../../record/identity/request-parts.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import { earlierWorkOn } from "../../earlier-work.ts";
import { hasOwnKey, type JourneyRoute, type Phase } from "../../journey-route.ts";
import { otherFieldsOf } from "../requests/other-fields.ts";
import { nextValue } from "../requests/other-values.ts";
import { asOtherUsers, credentialsOf } from "../requests/variants.ts";

/** Limits the groups of parts that are tried on one route. Each costs one or two requests. */
const TRIES_MAX = { quick: 8, whole: 40 };
/** Each changed part rewrites the body, which is slow for an import with thousands of fields. */
const PARTS_MAX = 200;

interface Change {
  readonly words: string;
  readonly apply: (request: HttpRequest) => HttpRequest;
}

export const probes = onceFor((_: RouteRun) => ({}) as { found?: Probe | undefined });

/** The route's probe. Undefined if each request is a new operation, or if the service keeps its state in memory. */
export async function probeFor({ request, run, plays }: JourneyRoute): Promise<Probe | undefined> {
  if (run.facts.repeat?.effect === "runs-again" || plays.restoring.restarts) return undefined;
  const [own, { records }] = [probes(run), run];
  if (!("found" in own)) own.found = await probeOf(run.setting, request, (place) => records.includes(place));
  return own.found;
}

export function noteIdentity({ run: { facts } }: JourneyRoute, seen: Partial<RouteIdentity>): void {
  facts.identity = { parts: [], unknown: [], ...facts.identity, ...seen };
}

export function isWorthMeasuring(route: JourneyRoute, isQuick: boolean): boolean {
  const { request, run } = route;
  if (run.facts.repeat?.effect === "runs-again" || isSealed(request)) return false;
  // Without a key, the identity of an update is its row, and no trial depends on it.
  return !isQuick || request.onceBy !== undefined || (request.request.method === "POST" && createsObjects(route));
}

export const measureIdentity: Phase = async (route, { isQuick }) => {
  const { request } = route;
  const probe = isWorthMeasuring(route, isQuick) ? await probeFor(route) : undefined;
  if (probe === undefined) return;
  const reactionTo = (changes: readonly Change[]): Promise<Reaction> =>
    probe.reactionTo(changes.reduce((copy, { apply }) => apply(copy), request.request));
  const parts = partsOf(request.request, request.route).filter((one) => !isOfCaller(one));
  // A small key, such as the nonce 1, may equal another field.
  const equal = parts.filter(({ value }) => String(value) === request.key);
  const key = equal.find(({ place }) => place === "header") ?? equal.find(isNamedAsId) ?? equal[0];
  const others = parts.filter((one) => !equal.includes(one));
  const users = asOtherUsers(request, route.all).slice(-1);
  const shown = [
    ...(hasRunIn(route, "other-user") ? ["user"] : []),
    ...(hasRunIn(route, "other-object") ? ["path"] : []),
  ];
  const changes = await changesOf(route, others.slice(0, PARTS_MAX));
  const groups: readonly (readonly Change[])[] = [
    users.map((user) => ({ words: "user", apply: () => user.request })),
    changes.filter(({ words }) => words === "path"),
    key ? [{ words: partInWords(key), apply: (copy) => withId(copy, key, freshId(key)) }] : [],
    changes.filter(({ words }) => words !== "path"),
  ];
  const open = groups.map((group) => group.filter(({ words }) => !shown.includes(words)));
  const { found, unknown } = await bisect(open, reactionTo, TRIES_MAX[isQuick ? "quick" : "whole"]);
  const decisive = new Set([...shown, ...found.map(({ words }) => words)]);
  // A new key cannot run if the first request has used up its object. A refusal in place of the replay still shows it.
  if (key && !decisive.has(partInWords(key))) {
    const { status } = await probe.send(withId(request.request, key, freshId(key)));
    if (status !== probe.repeat.status) decisive.add(partInWords(key));
  }
  const unchanged = [
    ...(users.length === 0 && credentialsOf(request).length > 0 ? ["user"] : []),
    ...others
      .slice(0, PARTS_MAX)
      .map(partInWords)
      .filter((words) => changes.every((one) => one.words !== words)),
    ...(others.length > PARTS_MAX ? ["further fields"] : []),
  ];
  const undecided = new Set([...unchanged, ...unknown.map(({ words }) => words)]);
  noteIdentity(route, { parts: [...decisive], unknown: [...undecided].filter((one) => !decisive.has(one)) });
};

/** Whether the request inserts a business row without finishing a state change, such as `open` to `paid`. */
export function createsObjects({ request, run: { records } }: JourneyRoute): boolean {
  const effects = request.changes.filter(({ place }) => !records.includes(place));
  const isWord = (value: string | null): boolean => value === null || !/^[-\d<]/.test(value);
  const changesState = effects.some(({ kind, was = {} }) => kind === "delete" || Object.values(was).some(isWord));
  return !changesState && effects.some(({ kind }) => kind === "insert");
}

/** Gives each part another value. The payload trials of a route with a key have already searched for valid ones. */
async function changesOf(route: JourneyRoute, parts: readonly RequestPart[]): Promise<readonly Change[]> {
  const { requests = [], untried = [] } = hasOwnKey(route) ? await otherFieldsOf(route) : {};
  return parts
    .filter(({ name, place }) => place !== "field" || !untried.includes(name))
    .map((part) => {
      const valid = part.place === "field" ? requests.find(({ otherField }) => otherField === part.name) : undefined;
      const own =
        valid && partsOf(valid.request, valid.route).find(({ place, name }) => place === "field" && name === part.name);
      return { words: partInWords(part), apply: (copy) => part.setIn(copy, own?.value ?? nextValue(part.value)) };
    });
}

/** Whether a trial has shown that the same key runs again for another user or object. Such a trial can create them first. */
function hasRunIn({ run }: JourneyRoute, family: TrialFamily): boolean {
  return [run.record(), ...earlierWorkOn(run).groups].some((group) =>
    group.trials.some((trial) => {
      const { identity, responses } = trial.end;
      const isAccepted = identity?.family === family && responses.every(({ reading }) => reading === "success");
      return isAccepted && run.judge.review(group, trial).level === "right";
    }),
  );
}
