/** Creates the containers of one environment, and starts each with its relay, routes, and variables. */
import { dirname, join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { filledIn, namesIn } from "../../core/placeholder.ts";
import { remembered } from "../../core/remembered.ts";
import { settleAll } from "../../core/settle-all.ts";
import type { Variables } from "../../model/run/controls.ts";
import { unlessAborted } from "../abort.ts";
import { withProxy } from "../mocks/proxy-settings.ts";
import { endInWords } from "../process/exit-in-words.ts";
import type { KeptProcess } from "../process/reaper.ts";
import { withUrlParts } from "../start/start-names.ts";
import type { Names } from "../start/target-command.ts";
import { copyFolder, openVolume } from "./copy-folder.ts";
import { createStack, type DockerContext } from "./docker.ts";
import { imageVariables } from "./find-stores.ts";
import { PROXY_FOLDER, socketFolderOf, writeIsolatedFile } from "./isolated-file.ts";
import { omittedFrom } from "./mounts.ts";
import { type Plan, variablesFor } from "./plan.ts";
import { hostNamesOf, variablesOf } from "./project.ts";
import { Relay } from "./relay.ts";
import { StackContainer } from "./stack-container.ts";
import type { Endpoint } from "./tunnel.ts";
import { directNameOf, type Unit, unitsOf } from "./units.ts";

export class Containers {
  readonly units: readonly Unit[];
  readonly #context: DockerContext;
  readonly #plan: Plan;
  readonly #containers = new Map<Unit, StackContainer>();
  readonly #relays = new Map<Unit, Promise<Relay>>();
  readonly #running: Relay[] = [];
  readonly #forwarded = new Set<Unit>();
  #proxyFiles: Promise<void> | null = null;

  constructor(context: DockerContext, plan: Plan) {
    this.#context = context;
    this.#plan = plan;
    this.units = unitsOf(plan);
  }

  async create(): Promise<void> {
    const context = this.#context;
    context.onStep("creating the containers");
    const file = await writeIsolatedFile(context, this.#plan, this.units);
    await createStack(context, file);
    // Start the relays early. A failure is thrown when the first service needs the relay.
    for (const unit of this.units) if (unit.relay !== null) this.relayOf(unit).catch(() => undefined);
    await unlessAborted(context.signal, this.#copyFolders());
  }

  of(unit: Unit): StackContainer {
    const log = unit.replica === null ? `service-${unit.service}.log` : `replica-${unit.replica}.log`;
    const container =
      this.#containers.get(unit) ?? new StackContainer(this.#context, unit.name, join(this.#context.logs, log));
    this.#containers.set(unit, container);
    return container;
  }

  relayOf(unit: Unit): Promise<Relay> {
    const start = async (): Promise<Relay> => {
      const log = join(this.#context.logs, "compose-relay.log");
      const relay = await Relay.start(
        new StackContainer(this.#context, unit.relay ?? "", log),
        socketFolderOf(this.#context, unit),
      );
      this.#running.push(relay);
      return relay;
    };
    return remembered(this.#relays, unit, start);
  }

  /**
   * Starts a container. `given` holds the URLs by which it reaches each server. `added` holds extra variables that a
   * fault sets.
   */
  async start(unit: Unit, given: Names, added: Variables = {}): Promise<KeptProcess> {
    const names = withUrlParts(given);
    if (unit.relay !== null) await this.#route(unit, names);
    const container = this.of(unit);
    const process = await container.start(await this.#variables(unit, names, added));
    for (const { command, user } of this.#plan.project.services[unit.service]?.post_start ?? []) {
      const { code } = await container.exec(command, this.#context.limitMs, user);
      if (code !== 0) throw new Failure("not-ready", `a post_start command of the service ${unit.service} failed`);
    }
    return process;
  }

  ended(): string | null {
    return this.#running.map(({ process }) => endInWords("a relay container", process)).find(Boolean) ?? null;
  }

  async #route(unit: Unit, names: Names): Promise<void> {
    if (this.#forwarded.has(unit)) return;
    this.#forwarded.add(unit);
    const relay = await this.relayOf(unit);
    const routes = unit.local.routes.map(({ at, service, port }) => {
      const store = this.#plan.stores.find((one) => one.service === service && one.port === port);
      const proxy = unit.replica === null && !unit.isWorker ? null : loopbackIn(names[store?.name ?? ""]);
      return proxy ? relay.leadOut(at, proxy) : relay.forward(at, { host: directNameOf(this.#plan, service), port });
    });
    // The URLs in `start.env` use loopback ports of this machine, so forward the same ports from the container.
    const servers = Object.values(names).flatMap((url) => loopbackIn(url) ?? []);
    await settleAll([...routes, ...servers.map((server) => relay.leadOut(server, server))]);
  }

  async #variables(unit: Unit, names: Names, added: Variables): Promise<Variables> {
    const { project, images } = this.#plan;
    const texts = Object.entries({ ...variablesFor(this.#plan, unit.service), ...added });
    const known = texts.filter(([, text]) => namesIn(text).every((name) => name in names));
    const own = Object.fromEntries(known.map(([name, text]) => [name, filledIn(text, names)]));
    const bundle = names["proxy.ca"];
    if (!unit.usesProxy || bundle === undefined) return own;
    const copy = { source: dirname(bundle), target: PROXY_FOLDER, omitted: [] };
    this.#proxyFiles ??= copyFolder(this.of(unit), copy);
    await this.#proxyFiles;
    const inherited = {
      ...imageVariables(images[unit.service]?.config ?? {}),
      ...variablesOf(project.services[unit.service] ?? {}),
    };
    const direct = [
      ...Object.keys(project.services).flatMap((name) => hostNamesOf(project, name)),
      own["NO_PROXY"] ?? [],
    ];
    const inContainer = { ...names, "proxy.ca": `${PROXY_FOLDER}/bundle.pem` };
    return withProxy(inherited, { ...own, NO_PROXY: direct.flat().join(",") }, inContainer);
  }

  /**
   * Copies bind-mounted folders into volumes. Each folder is copied once, through a container that has write access to
   * it.
   */
  async #copyFolders(): Promise<void> {
    const { mounts } = this.#plan;
    const all = this.units.flatMap((unit) =>
      (mounts[unit.service] ?? []).flatMap(({ action, mount }) =>
        /folder|volume/.test(action) && mount.type === "bind" ? [{ unit, action, ...mount }] : [],
      ),
    );
    const bySource = new Map(all.filter(({ read_only }) => !read_only).map((one) => [one.source ?? "", one]));
    for (const [source, { unit, action, target }] of bySource) {
      if (action === "folder" || this.#plan.relay.sharesFiles) await openVolume(this.of(unit), source, target);
      if (action !== "folder") continue;
      this.#context.onStep(`copying ${source}`);
      const omitted = [...omittedFrom(source, mounts), this.#context.logs];
      await copyFolder(this.of(unit), { source, target, omitted });
    }
  }
}

function loopbackIn(text = ""): Endpoint | null {
  const url = URL.canParse(text) ? new URL(text) : null;
  return url?.hostname === "127.0.0.1" && url.port !== "" ? { host: url.hostname, port: Number(url.port) } : null;
}
