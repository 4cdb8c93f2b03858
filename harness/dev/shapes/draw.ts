/** Draws services from a seed. A larger count only adds services to those of a smaller one. */
import { type Random, randomOf } from "../../core/random.ts";
import { AXES, type Axes, type Axis, axesInWords, WORK_DEFECTS } from "./axes.ts";
import { conflictOf } from "./conflicts.ts";

/** Each deck is shuffled and dealt to its end, so that a dozen services already have about these shares. */
const STORES = [...Array(6).fill("postgres"), ...Array(3).fill("mysql"), "sqlite"] as Axes["STORE"][];
const BROKEN = AXES.DEFECT.filter((defect) => defect !== "none" && !WORK_DEFECTS.some((one) => one === defect));
const DEFECTS = [...BROKEN, ...Array(Math.round((BROKEN.length * 2) / 3)).fill("none")] as Axes["DEFECT"][];
const WORKERS = [...Array(4).fill("none"), "replicas", "beside"] as Axes["WORKER"][];
/** Most conflicts involve the shape. If it came later, the shapes with many conflicts would be rare. */
const ORDER = [...new Set(["SHAPE", ...Object.keys(AXES)])].filter((axis) => axis !== "WORKER") as Axis[];

export function draw(seed: number, count: number, fixed: Partial<Axes> = {}): readonly Axes[] {
  const random = randomOf(seed);
  const stores = dealer(STORES, random.fork("stores"));
  const defects = dealer(DEFECTS, random.fork("defects"));
  const drawn: Axes[] = [];

  /** In a random order that favours the values which have been rare beside this defect. */
  function valuesOf(axis: Axis, { DEFECT }: Partial<Axes>): readonly string[] {
    const usesOf = (value: string): number =>
      drawn.filter((axes) => axes.DEFECT === DEFECT && axes[axis] === value).length;
    const ranked = AXES[axis].map((value) => ({ value, rank: (1 + usesOf(value)) ** 3 * random.next() }));
    return ranked.sort((one, other) => one.rank - other.rank).map(({ value }) => value);
  }

  /** The first of these choices that can be completed without a conflict. */
  function completed(choices: readonly Partial<Axes>[]): Axes | undefined {
    for (const axes of choices.filter((choice) => conflictOf(choice) === undefined)) {
      const axis = ORDER.find((name) => axes[name] === undefined);
      // The spread puts the axes in their usual order.
      if (axis === undefined) return { ...AXES, ...axes } as Axes;
      const found = completed(valuesOf(axis, axes).map((value) => ({ ...axes, [axis]: value })));
      if (found) return found;
    }
    return undefined;
  }

  while (drawn.length < count) {
    const [STORE, DEFECT] = [stores(), defects()];
    // What the user has fixed may rule out the dealt store or defect.
    const axes = completed([{ STORE, DEFECT }, { DEFECT }, { STORE }, {}].map((dealt) => ({ ...dealt, ...fixed })));
    if (!axes) throw new Error(`no service has ${axesInWords(fixed)}: ${conflictOf(fixed) ?? "these values conflict"}`);
    drawn.push(axes);
  }
  return withWorkers(drawn, randomOf(seed).fork("workers"), fixed);
}

/**
 * Gives a third of the services a worker, and moves the defect of most broken ones into its work. This has a random
 * source of its own, so the other axes do not depend on it.
 */
function withWorkers(drawn: readonly Axes[], random: Random, fixed: Partial<Axes>): readonly Axes[] {
  const workers = dealer(WORKERS, random);
  const defects = dealer([...WORK_DEFECTS, undefined], random);
  return drawn.map((axes) => {
    const choices = [workers(), random.pick(["replicas", "beside"] as const), "none" as const];
    const services = choices.map((WORKER) => ({ ...axes, WORKER, ...fixed }));
    const service = services.find((one) => conflictOf(one) === undefined) as Axes;
    if (service.WORKER === "none" || service.DEFECT === "none") return service;
    const moved = { ...service, DEFECT: defects() ?? service.DEFECT, ...fixed };
    return conflictOf(moved) === undefined ? moved : service;
  });
}

function dealer<Card>(deck: readonly Card[], random: Random): () => Card {
  const left: Card[] = [];
  return () => {
    if (left.length === 0) left.push(...deck);
    return left.splice(random.below(left.length), 1)[0] as Card;
  };
}
