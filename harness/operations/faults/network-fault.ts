/**
 * Builds a network fault from one Toxiproxy toxic. Each such fault has its own file, which describes what the client
 * sees.
 */
import { Failure } from "../../core/fail.ts";
import type { Cure, FaultyLink } from "../../model/run/controls.ts";
import type { LinkName, NetworkFault, StepOf } from "../../model/run/fault.ts";
import type { Fault, Injected, Surroundings } from "../../model/run/injection.ts";
import type { Toxic } from "../../model/run/toxic.ts";

/** `toxic` is the disturbance that Toxiproxy applies. With null, the connection works normally. */
export function networkFault<Name extends NetworkFault>(id: Name, toxic: Toxic | null): Fault<StepOf<Name>> {
  return {
    id,

    async inject({ link }, surroundings) {
      const faulty = faultyLink(link, surroundings);
      return { heal: healedOn(faulty, toxic === null ? undefined : await faulty.add(toxic)) };
    },
  };
}

/** Builds the function that ends a network fault. The fault counts as fired only if the connection carried data. */
export function healedOn(link: FaultyLink, cure: Cure = async () => undefined): Injected["heal"] {
  return async () => {
    await cure();
    return { hasFired: link.hasCarried() };
  };
}

export function faultyLink(name: LinkName, { controls, replica }: Surroundings): FaultyLink {
  const link = controls.link?.(name, replica) ?? null;
  if (link !== null) return link;
  throw new Failure("usage", `the ${name} link of replica ${replica} does not go through Toxiproxy`);
}
