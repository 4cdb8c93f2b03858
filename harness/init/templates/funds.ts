/**
 * Gives a wallet that all operations share enough funds for a run. During the replay the wallet still has the recorded
 * funds, so a transfer seems to need no deposit. Spending all funds shows that it needs one, and which recorded write
 * fills the wallet.
 */

import { isAboutAccount, isWrite, lineOf } from "../../http/actions/request/routes.ts";
import { type Slot, slotsOf, withSlots } from "../../http/actions/slots.ts";
import { ranked, type Sample } from "../../http/samples/sample.ts";
import { hasWorked, type Player } from "../../journeys/recordings/linking/player.ts";
import type { Step } from "../../journeys/recordings/linking/step.ts";
import { marksOf, variantsOf, withTexts } from "../../journeys/recordings/linking/unique-values.ts";
import { AMOUNT, FUNDS } from "../../model/text/amounts.ts";
import { neededBy } from "./chain.ts";
import type { Role, Roles } from "./roles.ts";

export interface Funding {
  /** The roles of all steps, including the deposits as setup steps of the caller. */
  readonly roles: Roles;
  /** Maps each step that spends shared funds to the deposit step that provides them. */
  readonly deposits: ReadonlyMap<Step, Step>;
}

/**
 * The amounts to try, because the service may limit a deposit. The largest fits a column of ten digits with two
 * decimals.
 */
const PLENTY = [10_000_000, 1_000_000, 100_000, 10_000];
/**
 * The replay has sent each deposit a few times. A request that can spend more than this multiple of the deposits does
 * not use funds at all.
 */
const SPENT_TIMES_MAX = 16;
const SPENDING_REQUESTS_MAX = 40;
const DEPOSITS_MAX = 4;

export async function fundingOf(operations: readonly Step[], known: Roles, player: Player): Promise<Funding> {
  const roles = new Map(known);
  const sources = new Map<Step, Step>();
  const copies = new Map<Step, Step>();
  const steps = neededBy(operations, known, operations);
  for (const [step, role] of known) {
    const isOpened = role.isShared && role.unique.length > 0 && steps.includes(step) && amountIn(step, FUNDS) > 0;
    const funded = isOpened ? await withPlenty(step, FUNDS, role, player) : undefined;
    if (funded !== undefined) roles.set(step, { ...role, funded });
  }
  // Finds all sources before making the large deposits, which no request could use up.
  for (const step of steps.filter((one) => amountIn(one, AMOUNT) > 0)) {
    const isFunded = neededBy([step], roles).some((one) => roles.get(one)?.funded);
    const source = isFunded ? undefined : await sourceOf(step, known, player);
    if (source !== undefined) sources.set(step, source);
  }
  for (const [source, role] of [...known].filter(([one]) => [...sources.values()].includes(one))) {
    const funded = await withPlenty(source, AMOUNT, role, player);
    // If the service accepts no large deposit, each operation needs its own.
    if (funded === undefined && amountIn(source, AMOUNT) < Math.min(...PLENTY)) continue;
    const isMarked = role.marks.size > 0;
    const request = withTexts(funded ?? source.request, marksOf(source.request, isMarked ? role.unique : [], "${key}"));
    // Uses a copy of the step. The original deposit may also be an operation, or create the object of another one.
    const copy = { ...source, request, given: new Map() };
    copies.set(source, copy);
    roles.set(copy, { unique: isMarked ? [] : role.unique, marks: new Map(), isShared: true, funded: request });
  }
  const deposits = new Map([...sources].map(([step, source]) => [step, copies.get(source) ?? source]));
  const order = [...known.keys()].flatMap((one) => [copies.get(one), one]);
  return { roles: new Map(ranked([...roles], ([one]) => order.indexOf(one))), deposits };
}

/** Spends all funds, and then finds the earlier write that makes the step work again. */
async function sourceOf(step: Step, roles: Roles, player: Player): Promise<Step | undefined> {
  const all = [...roles.keys()];
  const needed = neededBy([step], roles);
  const earlier = all
    .slice(0, all.indexOf(step))
    .filter((one) => isWrite(one.request) && !isAboutAccount(one.request) && amountIn(one, AMOUNT) > 0)
    .filter((one) => lineOf(one.request) !== lineOf(step.request) && !needed.includes(one))
    .filter((one) => neededBy([one], roles).every((parent) => roles.get(parent)?.isShared));
  const works = (one: Step, amount: number) => isAccepted(one, withAmount(one, AMOUNT, amount), roles.get(one), player);
  const own = amountIn(step, AMOUNT);
  const given = earlier.reduce((sum, one) => sum + amountIn(one, AMOUNT), 0);
  if (given === 0 || !(await isSpent((amount) => works(step, amount), own, Math.max(own, given)))) return undefined;
  for (const one of ranked(earlier, (other) => -amountIn(other, AMOUNT)).slice(0, DEPOSITS_MAX))
    if ((await works(one, amountIn(one, AMOUNT))) && (await works(step, own))) return one;
  return undefined;
}

/** Spends funds until the service refuses even the amount `least`. Returns false if the funds never run out. */
async function isSpent(spends: (amount: number) => Promise<boolean>, least: number, given: number): Promise<boolean> {
  let [amount, spent] = [given, 0];
  for (let sent = 0; sent < SPENDING_REQUESTS_MAX && spent <= SPENT_TIMES_MAX * given; sent += 1) {
    if (await spends(amount)) spent += amount;
    else if (amount === least) return true;
    else amount = Math.max(least, Math.floor(amount / 2));
  }
  return false;
}

/** The request with the largest accepted amount. Returns undefined if the service accepts no larger amount. */
async function withPlenty(step: Step, name: RegExp, role: Role, player: Player): Promise<Sample | undefined> {
  for (const amount of PLENTY.filter((one) => one > amountIn(step, name))) {
    const request = withAmount(step, name, amount);
    if (await isAccepted(step, request, role, player)) return request;
  }
  return undefined;
}

async function isAccepted({ links }: Step, request: Sample, role: Role | undefined, player: Player): Promise<boolean> {
  return hasWorked(request, await player.send({ request: withTexts(request, variantsOf(role?.unique ?? [])), links }));
}

/** Returns 0 if the request has no such amount. */
function amountIn({ request }: Step, name: RegExp): number {
  return Number(slotsOf(request).find((slot) => isAmount(slot, name))?.value ?? 0);
}

function withAmount(step: Step, name: RegExp, amount: number): Sample {
  const old = amountIn(step, name);
  const text = String(Math.floor(amount));
  return withSlots(step.request, (slot) =>
    amount !== old && isAmount(slot, name) && Number(slot.value) === old ? text : undefined,
  );
}

function isAmount({ kind, name, value }: Slot, pattern: RegExp): boolean {
  return (kind === "field" || kind === "query") && pattern.test(name) && Number(value) > 0;
}
