/** The containers of one environment: one for each replica of each service. */

import { namesIn } from "../../core/placeholder.ts";
import { usesTls } from "../../model/target/target-dependencies.ts";
import { type LocalRoutes, localRoutesOf } from "./local-routes.ts";
import { looksOneOff } from "./other-service.ts";
import { isApplication, type Plan, variablesFor } from "./plan.ts";
import { isAwaited, portsOf } from "./project.ts";

export interface Unit {
  /** The container's name in the generated compose file, such as `api.0`. */
  readonly name: string;
  readonly service: string;
  /** The replica's number, or null if the container is not a replica of the service under test. */
  readonly replica: number | null;
  /** The container may run jobs, so its statements also pass through a store proxy. */
  readonly isWorker: boolean;
  /** The container's calls to a dependency with a fixed `host` go to our HTTPS proxy. */
  readonly usesProxy: boolean;
  readonly local: LocalRoutes;
  /** The name of its relay container, or null if it needs only the stack's network. */
  readonly relay: string | null;
}

export function unitsOf(plan: Plan): readonly Unit[] {
  const { project, compose, start, stores, file, images } = plan;
  const hasProxy = Object.values(file.dependencies ?? {}).some(usesTls);
  return Object.entries(project.services).flatMap(([service, definition]) => {
    const isTested = service === compose.service;
    const isStore = stores.some((one) => one.service === service);
    const isOwn = isApplication(plan, service) || images[service]?.isBuilt === true;
    const isSeveral = file.work?.several?.includes(service) ?? false;
    const isOneOff = looksOneOff(project, service) || isAwaited(project, service);
    const isWorker = !isTested && !isStore && (isSeveral || (isOwn && !isOneOff));
    const ownPorts = isTested && plan.port !== undefined ? [plan.port] : [];
    const local = localRoutesOf(project, service, stores, isTested || isWorker ? stores : [], [
      ...ownPorts,
      ...portsOf(definition),
    ]);
    const usesProxy = hasProxy && !isStore && isOwn;
    const usesNames = Object.values(variablesFor(plan, service)).some((text) => namesIn(text).length > 0);
    const hasRelay = isTested || (!isStore && (usesProxy || usesNames || local.routes.length > 0));
    const copies = Math.max(definition.deploy?.replicas ?? definition.scale ?? 1, isSeveral ? 2 : 0);
    const length = isTested ? start.replicas : isStore ? 1 : copies;
    return Array.from({ length }, (_, index) => {
      const name = `${service}.${index}`;
      return {
        name,
        service,
        replica: isTested ? index : null,
        isWorker,
        usesProxy,
        local,
        relay: hasRelay ? `${name}.relay` : null,
      };
    });
  });
}

/** A host name that always resolves to the service itself, even where its usual names resolve to a relay. */
export function directNameOf({ project }: Plan, service: string): string {
  return `idemproof-service-${Object.keys(project.services).indexOf(service)}`;
}
