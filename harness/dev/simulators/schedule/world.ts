/** The input of one simulated run: its routes with their trials, its environments, and its options. */

import fc from "fast-check";
import { PHASES } from "../../../journeys/trials/columns/list.ts";
import type { ListedPhase } from "../../../journeys/trials/columns/listed-phase.ts";
import type { ScenarioChoice } from "../../../model/run/route-choice.ts";

/**
 * The result of a simulated trial. `right` passes, and `wrong` fails. `minor` fails only by losing a notification.
 * `unreached` never hits its breakpoint. `unlucky` misses its breakpoint only on the first attempt.
 */
type Outcome = "right" | "wrong" | "minor" | "unreached" | "unlucky";

export interface WorldTrial {
  readonly id: string;
  readonly route: string;
  readonly phase: ListedPhase;
  readonly outcome: Outcome;
  readonly isOfOpening: boolean;
}

export interface World {
  /** A route with `isMinor` writes only logs. `trials` maps the title of each phase to the outcomes of its trials. */
  readonly routes: readonly { readonly isMinor: boolean; readonly trials: Readonly<Record<string, Outcome[]>> }[];
  /** For each environment, in order: how long the login token from the first recording stays valid there. */
  readonly tokensMs: readonly number[];
  readonly restartEndsSessions: boolean;
  readonly restartMs: number;
  readonly isQuick: boolean;
  readonly choice: Omit<ScenarioChoice, "headings"> | undefined;
  readonly budgetMs: number | undefined;
  /** The random seed. It decides how long each execution of a trial takes, and whether its request takes effect. */
  readonly seed: number;
}

/**
 * The scheduler starts with a round of the trials that are most likely to find a defect. This maps the title of a phase
 * (one kind of trial) to the number of its trials in that round.
 */
const OPENINGS: Readonly<Record<string, number>> = { "held duplicates": 5, errors: 2, "races with other requests": 2 };

const seldom = <Usual, Rare>(usual: Usual, rare: fc.Arbitrary<Rare>, weight = 3) =>
  fc.oneof({ withCrossShrink: true }, { arbitrary: fc.constant(usual), weight }, { arbitrary: rare, weight: 1 });
const outcome = seldom("right" as const, fc.constantFrom<Outcome>("wrong", "minor", "unreached", "unlucky"), 12);
const outcomes = (maxLength: number) => fc.array(outcome, { maxLength, size: "max" });
const outcomesOf = ({ hasParts, restarts }: ListedPhase) =>
  hasParts ? outcomes(20) : restarts ? outcomes(2) : seldom([] as Outcome[], outcomes(6));
const scenarios = fc.subarray([...new Set(PHASES.flatMap((one) => one.scenarios ?? []))], { minLength: 1 });

export const momentMs = fc.noBias(fc.nat(120_000));

/**
 * Generates random inputs for simulated runs. By default, tokens never expire, sessions survive restarts, and there is
 * no time budget. `more` overrides the generators of single fields.
 */
export function worlds(more: { readonly [Key in keyof World]?: fc.Arbitrary<World[Key]> } = {}): fc.Arbitrary<World> {
  const trials = fc.record(Object.fromEntries(PHASES.map((one) => [one.title, outcomesOf(one)])));
  return fc.record<World>({
    routes: fc.array(fc.record({ isMinor: seldom(false, fc.constant(true)), trials }), { minLength: 1, maxLength: 2 }),
    tokensMs: fc.array(fc.constant(Infinity), { minLength: 1, maxLength: 4 }),
    restartEndsSessions: fc.constant(false),
    restartMs: fc.constantFrom(0, 50_000),
    isQuick: fc.boolean(),
    choice: seldom(undefined, fc.oneof(fc.record({ only: scenarios }), fc.record({ except: scenarios }))),
    budgetMs: fc.constant(undefined),
    seed: fc.nat(),
    ...more,
  });
}

export function routeName(index: number): string {
  return `POST /r${index}`;
}

export function trialsOf({ routes }: World): readonly WorldTrial[] {
  return routes.flatMap(({ trials }, index) => {
    const route = routeName(index);
    return PHASES.flatMap((phase) =>
      (trials[phase.title] ?? []).map((outcome, at) => ({
        id: `${route}: ${phase.title} ${at}`,
        route,
        phase,
        outcome,
        isOfOpening: at < (OPENINGS[phase.title] ?? 0),
      })),
    );
  });
}
