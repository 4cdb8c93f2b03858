/** Chooses random services from a seed. A larger count gives the same first services, and adds more. */
import { type Random, randomOf } from "../../core/random.ts";
import { AXES, type Axes, type Axis, axesInWords, FAULT_DEFECTS, WORK_DEFECTS } from "./axes.ts";
import { conflictOf } from "./conflicts.ts";

/** Values are drawn from these lists without replacement, so a dozen services already have about these proportions. */
const STORES = [...Array(6).fill("postgres"), ...Array(3).fill("mysql"), "sqlite"] as Axes["STORE"][];
const LATER: readonly string[] = ["WORKER", "SECOND", "CLUTTER", ...WORK_DEFECTS, ...FAULT_DEFECTS];
const BROKEN = AXES.DEFECT.filter((defect) => defect !== "none" && !LATER.includes(defect));
const DEFECTS = [...BROKEN, ...Array(Math.round((BROKEN.length * 2) / 3)).fill("none")] as Axes["DEFECT"][];
const WORKERS = [...Array(4).fill("none"), "replicas", "beside"] as Axes["WORKER"][];
/** SHAPE is chosen first, because most conflicts involve it. Otherwise shapes with many conflicts would be rare. */
const ORDER = [...new Set(["SHAPE", ...Object.keys(AXES)])].filter((axis) => !LATER.includes(axis)) as Axis[];
/** The first services use only one store. CI runs this many, and has no time for the scenarios of further stores. */
const PLAIN_SERVICES = 12;

export function draw(seed: number, count: number, fixed: Partial<Axes> = {}): readonly Axes[] {
  const random = randomOf(seed);
  const stores = dealer(STORES, random.fork("stores"));
  const defects = dealer(DEFECTS, random.fork("defects"));
  const drawn: Axes[] = [];

  /** Returns the values of an axis in a random order. It favours values that were rarely combined with this defect. */
  function valuesOf(axis: Axis, { DEFECT }: Partial<Axes>): readonly string[] {
    const usesOf = (value: string): number =>
      drawn.filter((axes) => axes.DEFECT === DEFECT && axes[axis] === value).length;
    const values = AXES[axis].filter((value) => !FAULT_DEFECTS.some((one) => one === value));
    const ranked = values.map((value) => ({ value, rank: (1 + usesOf(value)) ** 3 * random.next() }));
    return ranked.sort((one, other) => one.rank - other.rank).map(({ value }) => value);
  }

  /** Fills in the remaining axes of the first choice that allows this without a conflict. */
  function completed(choices: readonly Partial<Axes>[]): Axes | undefined {
    for (const axes of choices.filter((choice) => conflictOf(choice) === undefined)) {
      const axis = ORDER.find((name) => axes[name] === undefined);
      if (axis === undefined) return axes as Axes;
      const found = completed(valuesOf(axis, axes).map((value) => ({ ...axes, [axis]: value })));
      if (found) return found;
    }
    return undefined;
  }

  while (drawn.length < count) {
    const [STORE, DEFECT] = [stores(), defects()];
    // The axes that the user has fixed may rule out the drawn store or defect, so also try without them.
    const axes = completed([{ STORE, DEFECT }, { DEFECT }, { STORE }, {}].map((dealt) => ({ ...dealt, ...fixed })));
    if (!axes) throw new Error(`no service has ${axesInWords(fixed)}: ${conflictOf(fixed) ?? "these values conflict"}`);
    drawn.push(axes);
  }
  const all = withOutside(drawn, randomOf(seed).fork("outside"), fixed);
  return withWorkers(all, randomOf(seed).fork("workers"), fixed);
}

/** After the first dozen, gives every second service writes outside its database, and a fault defect if one fits. */
function withOutside(drawn: readonly Axes[], random: Random, fixed: Partial<Axes>): readonly Axes[] {
  const seconds = dealer(AXES.SECOND, random);
  const clutters = dealer(AXES.CLUTTER, random);
  const defects = dealer(FAULT_DEFECTS, random);
  // The drawn defect is kept until a broken service fits it.
  let due = defects();
  return drawn.map((axes, index) => {
    const isPlain = index < PLAIN_SERVICES || index % 2 === 1;
    const [dealt, CLUTTER] = isPlain ? (["none", "none"] as const) : [seconds(), clutters()];
    const others = [dealt, ...AXES.SECOND.slice(random.below(AXES.SECOND.length)), ...AXES.SECOND];
    const choices = (isPlain || axes.DEFECT === "none" ? [axes.DEFECT] : [due, axes.DEFECT]).flatMap((DEFECT) =>
      others.map((SECOND) => ({ DEFECT, SECOND, CLUTTER })),
    );
    const service = [...choices, { SECOND: "none", CLUTTER: "none" } as const]
      .map((choice) => ({ ...axes, ...choice, ...fixed }))
      .find((one) => conflictOf(one) === undefined) as Axes;
    if (service.DEFECT === due) due = defects();
    return service;
  });
}

/**
 * Gives a third of the services a worker. Most broken ones then get a worker defect instead of their own. This uses a
 * separate random source, so that it does not affect the other axes.
 */
function withWorkers(drawn: readonly Axes[], random: Random, fixed: Partial<Axes>): readonly Axes[] {
  const workers = dealer(WORKERS, random);
  const defects = dealer([...WORK_DEFECTS, undefined], random);
  return drawn.map((axes) => {
    const choices = [workers(), random.pick(["replicas", "beside"] as const), "none" as const];
    // `...AXES` only sets the order of the keys. The later entries overwrite its values.
    const services = choices.map((WORKER) => ({ ...AXES, ...axes, WORKER, ...fixed }));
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
