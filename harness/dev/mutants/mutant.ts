/** A mutant is a service with at most one mutation and some harmless changes. Its name is enough to recreate it. */
import { type Random, randomOf } from "../../core/random.ts";
import type { Files, Service } from "./service.ts";
import { variationsOf, varied } from "./variations.ts";

export interface Mutant {
  /**
   * The format is `service/mutation+variations`, such as `lease/check-3fa2+audit+routes`. `lease/none+audit` has no
   * mutation.
   */
  readonly name: string;
  readonly does: string;
  readonly service: Pick<Service, "install" | "build" | "migrate" | "start" | "env" | "answers" | "effects">;
  readonly files: Files;
  /** Why the mutant does no harm. If undefined, the mutant counts as harmful. */
  readonly harmless: string | undefined;
  /**
   * Describes a bug that shows without a duplicate, race, fault, or second key. An ordinary functional test finds such
   * a bug, so no seed selects this mutant.
   */
  readonly unrelated?: string | undefined;
  /** Why Idemproof does not find the harm of this mutant. */
  readonly missed?: string | undefined;
  /** For a mutant in another style: the mutant before that rewrite. */
  readonly original?: Mutant;
  /**
   * The same mutant without the rewrites that make its defect harder to find, such as added routes. A scorecard cell
   * that fails for that simpler mutant must not pass for this mutant.
   */
  readonly unhidden?: Mutant;
  /** The seed of its style, which is also that of its run. */
  readonly seed?: number;
  /** The verdict is that of one route, in a run with `--route`. */
  readonly isRouteAlone?: boolean;
}

const NONE = "none";
const MOST_VARIATIONS = 2;
/** A service gets one control case, which has only harmless changes, for every this many mutations. */
const MUTATIONS_PER_CONTROL = 12;

/** `choice` is the part of a mutant's name after the slash. */
export function mutantOf(service: Service, choice: string): Mutant {
  const [id = NONE, ...variations] = choice.split("+");
  const mutation = service.mutations.find((one) => one.id === id);
  if (!mutation && id !== NONE)
    throw new Error(`found ${id}, expected ${NONE} or a mutation that --list shows for ${service.name}`);
  const unknown = variations.find((one) => !variationsOf(service).includes(one));
  if (unknown !== undefined) throw new Error(`found +${unknown}, expected one of: ${variationsOf(service).join(" ")}`);
  return {
    name: `${service.name}/${choice}`,
    does: mutation ? `${mutation.path}:${mutation.line} ${mutation.does}` : "has no mutation",
    service,
    files: varied(service, { ...service.files, ...(mutation && { [mutation.path]: mutation.text }) }, variations),
    harmless: mutation ? service.harmless[id] : "The service is correct.",
    unrelated: service.unrelated[id],
    missed: service.missed[id],
  };
}

/**
 * Returns the names of a service's mutants. The seed chooses the harmless variations that are added to each mutation.
 */
export function namesOf(service: Service, seed: number): readonly string[] {
  const fitting = variationsOf(service);
  const controls = Array<string>(Math.ceil(service.mutations.length / MUTATIONS_PER_CONTROL)).fill(NONE);
  const related = service.mutations.map(({ id }) => id).filter((id) => !(id in service.unrelated));
  const names = [...controls, ...related].map((id, index) => {
    const random = randomOf(seed).fork(`${service.name} ${id === NONE ? index : id}`);
    const count = random.below(MOST_VARIATIONS + 1) + (id === NONE ? 1 : 0);
    return [`${service.name}/${id}`, ...shuffled(fitting, random).slice(0, count)].join("+");
  });
  return [...new Set(names)];
}

/** Each name gets an independent sort key, so adding a service does not reorder the existing names. */
export function shuffled(names: readonly string[], random: Random): readonly string[] {
  return names.toSorted((one, other) => random.fork(one).next() - random.fork(other).next());
}
