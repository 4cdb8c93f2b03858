/**
 * A key that the service accepts must protect its request, however long or odd it is, and must not collide with a
 * similar key. A service may refuse any key, so each ladder lists keys from the oddest to the plainest, and the first
 * one that does the work is tested. Only a suspicious result costs a trial.
 */

import { firstOfEach } from "../../../core/grouped.ts";
import { FORMS } from "../../../model/run/route-identity.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { noteRemark } from "../experiments/life/key-life.ts";
import { copyOf } from "../experiments/requests/variants.ts";
import { join } from "../journey-route.ts";
import { withKey } from "./key-place.ts";
import { type Done, isReplay, type KeyedRoute, type KeyPlay, playWithKey, type Screened } from "./key-play.ts";

type Form = keyof typeof FORMS;
/** Derives a key from an ordinary one. */
type Shape = (key: string) => string;

/** These lengths exceed the usual limits of columns and caches. The longest still fits into a header. */
const LENGTHS = [2_100, 255, 100, 64];
const SHORT_CHARACTERS = 5;

const LONG: readonly Shape[] = LENGTHS.map((length) => (key) => `${key.padEnd(length - 1, "a")}1`);
const UNUSUAL: readonly Shape[] = [(key: string) => `k${key.slice(-SHORT_CHARACTERS)}`, (key: string) => key].flatMap(
  (base) => [" \u00fc/a", "/a", ""].map((end) => (key: string) => base(key) + end),
);

const LADDERS: readonly { form: Form; shapes: readonly Shape[]; twins: readonly (readonly [Form, Shape])[] }[] = [
  {
    form: "longKey",
    shapes: LONG,
    twins: [
      ["otherEnd", (key) => `${key.slice(0, -1)}2`],
      ["otherStart", (key) => (key.startsWith("1") ? "2" : "1") + key.slice(1)],
    ],
  },
  {
    form: "unusualKey",
    shapes: UNUSUAL,
    twins: [
      ["otherMark", (key) => key.replace(/\/a$/, "?a")],
      ["suffix", (key) => `${key}:response`],
      ["suffix", (key) => `${key}:lock`],
      ["otherCase", (key) => key.replace(/[a-z]/gi, (one) => (one < "a" ? one.toLowerCase() : one.toUpperCase()))],
    ],
  },
];

export async function screenOddKeys(route: KeyedRoute): Promise<readonly Screened[]> {
  if (!takesAnyKey(route)) return [];
  const all: Screened[] = [];
  for (const ladder of LADDERS) all.push(...(await playWithKey(route, (play) => screenLadder(route, play, ladder))));
  return all;
}

/** A field may also be the id of an object, or a number, and so has a format of its own. */
export function takesAnyKey({ request: { request, onceBy }, run, key }: KeyedRoute): boolean {
  const isFree = onceBy === "header" || (run.facts.isPlainKey === true && !/^\d+$/.test(key));
  return isFree && withKey(request, key, null) !== request;
}

async function screenLadder(
  route: KeyedRoute,
  play: KeyPlay,
  { form, shapes, twins }: (typeof LADDERS)[number],
): Promise<readonly Screened[]> {
  const { shape, first } = await firstAccepted(play, shapes);
  const key = shape(play.key);
  const member = () => memberWith(route, form, shape);
  const isOpen = first !== undefined && isUnprotected(route, first, await play.sendAndLook({ key }));
  const all: (Screened & { readonly form: Form })[] = [{ form, isSuspect: isOpen, plan: () => repeatOf(member()) }];
  for (const [name, change] of twins.filter(([, one]) => one(key) !== key)) {
    const twin: Shape = (ordinary) => change(shape(ordinary));
    const collides = first?.reading === "success" && (await isTakenForUsed(play, twin));
    const isHarmless = name === "otherCase" && !hasBothCases(route.key);
    if (collides && isHarmless) noteRemark(route, "two keys that differ only in letter case count as one");
    const plan = () => collisionOf(member(), memberWith(route, name, twin));
    all.push({ form: name, isSuspect: collides && !isHarmless, plan });
  }
  const suspectsFirst = all.toSorted((one, other) => Number(other.isSuspect) - Number(one.isSuspect));
  return firstOfEach(suspectsFirst, (one) => one.form);
}

/** If the service refuses each shape, the result has the last one, and no `first`. */
async function firstAccepted(play: KeyPlay, shapes: readonly Shape[]): Promise<{ shape: Shape; first?: Done }> {
  for (const shape of shapes) {
    const first = await play.sendAndLook({ key: shape(play.key) });
    if (first.hasRun) return { shape, first };
  }
  return { shape: shapes.at(-1) ?? String };
}

export function isUnprotected({ run: { facts } }: KeyedRoute, first: Done, retry: Done): boolean {
  if (retry.hasRun || first.reading !== "success") return retry.hasRun;
  return retry.status !== facts.repeat?.status || (facts.repeat.effect === "same-response" && !isReplay(retry, first));
}

/**
 * Whether the twin does no work, although an unrelated key does. After a refusal that key has the twin's shape, because
 * the service may forbid that shape.
 */
export async function isTakenForUsed(play: KeyPlay, twin: Shape): Promise<boolean> {
  const { hasRun, reading } = await play.sendAndLook({ key: twin(play.key) });
  if (hasRun) return false;
  const unrelated = play.anotherKey();
  const control = await play.sendAndLook({ key: reading === "success" ? unrelated : twin(unrelated) });
  return control.hasRun && control.reading === "success";
}

/** Many stores ignore case. That harms only a client whose keys use both cases, as those in base64 do. */
function hasBothCases(key: string): boolean {
  const random = key.slice(-2 * SHORT_CHARACTERS);
  return /[a-z]/.test(random) && /[A-Z]/.test(random);
}

function memberWith(route: KeyedRoute, form: Form, shape: Shape): string {
  const [{ request }, key] = [route, shape(route.key)];
  return join(route, { ...copyOf(request, FORMS[form], withKey(request.request, route.key, key)), key });
}

export function repeatOf(member: string): TrialPlan {
  return sequenceTrial("repeat", [member, member], { expects: [[member]] });
}

/** The last baseline shows that the service accepts the twin if it comes alone. */
function collisionOf(first: string, twin: string): TrialPlan {
  return sequenceTrial("variation", [first, twin], { expects: [[first], [first, twin], [twin]] });
}
