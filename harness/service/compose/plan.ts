/**
 * The plan of a compose stack: its services, images, stores, and mounts. It is built once, and all environments of a
 * run share it.
 */

import { Failure } from "../../core/fail.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { namesIn } from "../../core/placeholder.ts";
import { settleAll } from "../../core/settle-all.ts";
import { warn } from "../../core/warning.ts";
import type { Variables } from "../../model/run/controls.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { ComposeStart } from "../../model/target/target-compose.ts";
import { noteImage } from "../ran-code/code-notes.ts";
import type { TargetStart } from "../start/target-command.ts";
import type { StartedStore } from "../store.ts";
import type { DockerContext } from "./docker.ts";
import { type FoundStore, findStores, uses } from "./find-stores.ts";
import { builderOf, type Images, provideImages } from "./images.ts";
import { type MountOwner, type PlannedMount, planMounts } from "./mounts.ts";
import { checkOutsideStores } from "./outside-stores.ts";
import { type Project, portsOf, variablesOf } from "./project.ts";
import { type RelayImage, relayImage } from "./relay-image.ts";

export interface ComposeTarget {
  readonly file: TargetFile;
  readonly start: TargetStart;
  readonly compose: ComposeStart;
  readonly isBench: boolean;
  readonly showsChanges?: boolean;
}

export interface Plan extends ComposeTarget {
  /** The compose project, reduced to the services that will be started. */
  readonly project: Project;
  readonly images: Images;
  readonly relay: RelayImage;
  /** The stores of the application. */
  readonly stores: readonly FoundStore[];
  readonly mounts: Readonly<Record<string, readonly PlannedMount[]>>;
  /** The port of the service's API. Undefined if the service only consumes messages from a queue. */
  readonly port: number | undefined;
}

export async function makePlan(
  context: DockerContext,
  target: ComposeTarget,
  whole: Project,
  { run, stores: kinds }: { readonly run: string; readonly stores: readonly StartedStore[] },
): Promise<Plan> {
  const { start, compose } = target;
  const project = startedPart(whole, compose);
  checkOutsideStores(project, compose.outbound, (service) => variablesFor({ ...target, project }, service));
  const names = Object.keys(project.services);
  const [images, relay] = await settleAll([provideImages(context, whole, names, run), relayImage(context, run)]);
  const builder = whole.services[builderOf(whole, compose.service) ?? ""];
  noteImage({ name: `the image of ${compose.service}`, context: builder?.build?.context });
  const configs = Object.fromEntries(Object.entries(images).map(([name, { config }]) => [name, config]));
  const found = await findStores({
    project,
    service: compose.service,
    configs,
    declared: compose.stores,
    stores: kinds,
  });
  const isOwn = (name: string): boolean => isApplication({ project, compose }, name) || images[name]?.isBuilt === true;
  // Leave out the database of another product, such as a login server. It holds no effects and gets no faults.
  const stores = found.filter(({ service, name, id }) => {
    const clients = names.filter((client) => client !== service && uses(project, client, service));
    return name === id || service in compose.stores || clients.some(isOwn);
  });
  const mounts = planMounts(project, (name): MountOwner => {
    const store = found.find(({ service }) => service === name);
    const dataPaths = [...Object.keys(configs[name]?.Volumes ?? {}), ...[store?.facts.env["PGDATA"] ?? []].flat()];
    return { role: store ? "store" : isOwn(name) ? "application" : "other", dataPaths };
  });
  checkSeveral(target.file, project, compose.service);
  warnAboutLimits(project, mounts);
  const exposed = Object.keys(configs[compose.service]?.ExposedPorts ?? {});
  const port = start.ready === undefined ? undefined : (compose.port ?? onlyPort(project, compose.service, exposed));
  return { ...target, project, images, relay, stores, mounts, port };
}

function startedPart(project: Project, { service, without, stores }: ComposeStart): Project {
  for (const [key, names] of Object.entries({ without, stores: Object.keys(stores) })) {
    const others = Object.keys(project.services).filter((name) => name !== service);
    const unknown = names.find((name) => !others.includes(name));
    if (unknown !== undefined)
      throw new Failure(
        "usage",
        `start.compose.${key}: found ${unknown}, expected one of ${others.join(", ")}${suggestion(unknown, others)}`,
      );
  }
  const started = Object.entries(project.services).filter(
    ([name, { scale, deploy }]) => name === service || (!without.includes(name) && (deploy?.replicas ?? scale) !== 0),
  );
  for (const [name, { network_mode = "", provider }] of started) {
    const key = network_mode.startsWith("container:") ? "network_mode" : provider ? "provider" : null;
    if (key === null) continue;
    const fix = "replace it in a second compose file, or list the service in start.compose.without";
    throw new Failure("usage", `start.compose: \`${key}\` of ${name} uses something outside the stack: ${fix}`);
  }
  return { ...project, services: Object.fromEntries(started) };
}

function checkSeveral({ work, start }: Plan["file"], { services }: Project, tested: string): void {
  const known = [...Object.keys(services).filter((name) => name !== tested), ...Object.keys(start?.beside ?? {})];
  const unknown = work?.several?.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const note = unknown === tested ? ". Workers inside the replicas need no line" : suggestion(unknown, known);
  throw new Failure("usage", `work.several: found ${unknown}, expected one of ${known.join(", ")}${note}`);
}

function onlyPort({ services }: Project, name: string, exposed: readonly string[]): number {
  const inFile = portsOf(services[name] ?? {});
  const ports = inFile.length > 0 ? inFile : portsOf({ expose: exposed });
  const [port, other] = ports;
  if (port !== undefined && other === undefined) return port;
  const found = port === undefined ? "no port" : `the ports ${ports.join(", ")}`;
  throw new Failure(
    "usage",
    `start.compose.port: ${name} declares ${found}, expected one: write the port of its API, as in \`port: 3000\``,
  );
}

function warnAboutLimits({ services }: Project, mounts: Plan["mounts"]): void {
  for (const [name, { image = "", networks = {} }] of Object.entries(services)) {
    const dropped = (mounts[name] ?? []).filter(({ action }) => action === "drop").map(({ mount }) => mount.source);
    if (dropped.length > 0)
      warn(`${name} starts without ${dropped.join(", ")}: a test must not touch the data on this machine`);
    if (Object.values(networks).some((network) => network !== null && "ipv4_address" in network))
      warn(`${name} starts without its fixed IP address, which a running copy may use. Its host names still work`);
    if (/pgbouncer|pgpool|pgcat|proxysql/.test(image))
      warn(
        `statements that go through ${name} bypass the store proxy. For interleavings, name the database in start.env`,
      );
  }
}

type Services = Pick<Plan, "project" | "compose">;

/** Whether `name` is the service under test or shares its image or build context, as a worker does. */
export function isApplication({ project, compose }: Services, name: string): boolean {
  const originOf = (one: string): string | undefined =>
    project.services[builderOf(project, one) ?? ""]?.build?.context ?? project.services[one]?.image;
  return originOf(name) === originOf(compose.service);
}

/**
 * The variables of `start.env` for a service. A service outside the application gets only mock addresses, for variables
 * that it already has.
 */
export function variablesFor(plan: Services & Pick<Plan, "start">, name: string): Variables {
  if (isApplication(plan, name)) return plan.start.env;
  const own = variablesOf(plan.project.services[name] ?? {});
  const isShared = ([variable, text]: readonly [string, string]): boolean =>
    variable in own && namesIn(text).some((one) => /^(dependency|processor)\b/.test(one));
  return Object.fromEntries(Object.entries(plan.start.env).filter(isShared));
}
