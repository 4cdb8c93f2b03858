/** Draws services from a seed. A larger count only adds services to those of a smaller one. */
import { type Random, randomOf } from "../../core/random.ts";
import { AXES, type Axes, axesInWords } from "./axes.ts";
import { conflictOf } from "./conflicts.ts";

/** Each deck is shuffled and dealt to its end, so that a dozen services already have about these shares. */
const STORES = [...Array(6).fill("postgres"), ...Array(3).fill("mysql"), "sqlite"] as Axes["STORE"][];
const BROKEN = AXES.DEFECT.filter((defect) => defect !== "none");
const DEFECTS = [...BROKEN, ...Array(Math.round((BROKEN.length * 2) / 3)).fill("none")] as Axes["DEFECT"][];
/** The candidate whose values were used least wins. More candidates spread the values more evenly. */
const CANDIDATES = 12;
/** Enough to find the rarest valid combination. */
const MOST_TRIES = 20_000;

export function draw(seed: number, count: number, fixed: Partial<Axes> = {}): readonly Axes[] {
  const random = randomOf(seed);
  const stores = dealer(STORES, random.fork("stores"));
  const defects = dealer(DEFECTS, random.fork("defects"));
  const used = new Map<string, number>();
  const usesOf = (axes: Axes): number => marksOf(axes).reduce((sum, mark) => sum + (used.get(mark) ?? 0), 0);
  return Array.from({ length: count }, () => {
    const [STORE, DEFECT] = [stores(), defects()];
    // What the user has fixed may rule out the dealt store or defect.
    const dealt = [{ STORE, DEFECT }, { DEFECT }, { STORE }, {}];
    const candidates = dealt.reduce<readonly Axes[]>(
      (found, values) => (found.length > 0 ? found : candidatesWith({ ...values, ...fixed }, random)),
      [],
    );
    const [best] = candidates.toSorted((one, other) => usesOf(one) - usesOf(other));
    if (!best) throw new Error(`no service has ${axesInWords(fixed)}: harness/dev/shapes/conflicts.ts says why`);
    for (const mark of marksOf(best)) used.set(mark, (used.get(mark) ?? 0) + 1);
    return best;
  });
}

function dealer<Card>(deck: readonly Card[], random: Random): () => Card {
  const left: Card[] = [];
  return () => {
    if (left.length === 0) left.push(...deck);
    return left.splice(random.below(left.length), 1)[0] as Card;
  };
}

function candidatesWith(fixed: Partial<Axes>, random: Random): readonly Axes[] {
  const found: Axes[] = [];
  for (let tries = 0; tries < MOST_TRIES && found.length < CANDIDATES; tries += 1) {
    const picks = Object.entries(AXES).map(([axis, values]) => [axis, random.pick<string>(values)]);
    const axes = { ...Object.fromEntries(picks), ...fixed } as Axes;
    if (conflictOf(axes) === undefined) found.push(axes);
  }
  return found;
}

/** A value should be rare so far among the correct or the broken services, and beside this defect. */
function marksOf(axes: Axes): readonly string[] {
  return Object.entries(axes).flatMap((pair) => [`${axes.DEFECT === "none"} ${pair}`, `${axes.DEFECT} ${pair}`]);
}
