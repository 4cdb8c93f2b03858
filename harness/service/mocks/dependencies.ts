/**
 * Starts the mocks of one environment. Each replica gets its own addresses, so that the sender of each call is known.
 */

import type { Server, Socket } from "node:net";
import type { DependencyFacts } from "../../model/run/outbound.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { usesTls } from "../../model/target/target-dependencies.ts";
import { listenLocally, portOf } from "../network/port.ts";
import type { Reaper } from "../process/reaper.ts";
import { type Api, processorServer } from "../processor/processor-server.ts";
import type { ServerOptions } from "../server-options.ts";
import type { Names } from "../start/target-command.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import type { CallFaults } from "./call-faults.ts";
import { CallLog } from "./call-log.ts";
import type { CallPlans } from "./call-plans.ts";
import { CallTap } from "./call-tap.ts";
import { LateCalls } from "./late-calls.ts";
import { Mock } from "./mock.ts";
import { MockThread } from "./mock-thread.ts";
import { type ProxyOptions, proxyServer } from "./proxy.ts";
import { writeProxyFiles } from "./proxy-settings.ts";

const HOST = "127.0.0.1";

type Options = Pick<ServerOptions, "isBench" | "isLoad" | "secrets"> & Partial<Pick<ServerOptions, "signal">>;
type Tls = ProxyOptions["tls"];
/** The process that calls a mock: a replica's number, a worker's name, or null for any other process. */
type Caller = number | string | null;

export class Dependencies implements Disposable {
  readonly plans: CallPlans;
  readonly faults: CallFaults;
  readonly log: CallLog;
  readonly tap = new CallTap();
  readonly late: LateCalls;
  /**
   * The store proxy of each replica. It also holds the replica's outgoing calls, so that they can be interleaved with
   * statements.
   */
  storeProxies: readonly StoreProxy[] = [];
  /** Set only for a load, whose mocks run in this separate thread. */
  thread: MockThread | undefined;
  readonly mocks: readonly Mock[];
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  readonly #names = new Map<Caller, Names>();
  #tls: { readonly certificates: Tls; readonly bundle: string } | undefined;

  private constructor({ dependencies = {} }: TargetFile, faults: CallFaults, options: Options) {
    const { isBench, isLoad, secrets, signal } = options;
    this.faults = faults;
    this.plans = faults.plans;
    this.log = new CallLog(!isBench || isLoad === true, (site) => this.plans.isLate(site), secrets);
    this.late = new LateCalls(this.log, this.plans, signal);
    faults.late = this.late;
    this.mocks = Object.entries(dependencies).map(([name, one]) => new Mock(name, one, this.log, this.faults));
  }

  static async open(
    reaper: Pick<Reaper, "makeDirectory">,
    file: TargetFile,
    faults: CallFaults,
    options: Options,
  ): Promise<Dependencies> {
    const opened = new Dependencies(file, faults, options);
    if (options.isLoad) {
      const directory = await reaper.makeDirectory("idemproof-proxy-");
      opened.thread = new MockThread({ file, options: { secrets: options.secrets }, directory }, opened);
      for (const [caller, names] of await opened.thread.names) opened.#names.set(caller, names);
      return opened;
    }
    const hosts = opened.mocks.flatMap(({ file }) => file.host ?? []);
    // Load the certificate library only if needed. It is slow to load, and most targets need no TLS.
    const hasTls = opened.mocks.some(({ file }) => usesTls(file));
    const tls = hasTls && (await (await import("../processor/test-authority.ts")).testCertificates(hosts));
    const bundle = tls && (await writeProxyFiles(await reaper.makeDirectory("idemproof-proxy-"), tls.authority, hosts));
    if (tls && bundle) opened.#tls = { certificates: tls, bundle };
    for (const replica of [null, ...Array(file.start?.replicas ?? 0).keys()]) await opened.openFor(replica);
    return opened;
  }

  get facts(): Readonly<Record<string, DependencyFacts>> {
    return Object.fromEntries(this.mocks.map(({ name, facts }) => [name, facts]));
  }

  /**
   * Gives a process its own mock addresses, so that its calls can be identified. In a load, compose services share
   * their addresses.
   */
  async openFor(caller: Caller): Promise<Names> {
    const known = this.#names.get(caller);
    if (known !== undefined) return known;
    if (this.thread !== undefined) return this.namesOf(null);
    const { certificates, bundle } = this.#tls ?? {};
    const hasHosts = this.mocks.some(({ file }) => file.host !== undefined);
    const proxy = certificates && hasHosts && { proxy: await this.#openProxy(certificates, caller) };
    const names = {
      ...(await this.#openMocks(caller, certificates)),
      ...proxy,
      ...(bundle && { "proxy.ca": bundle }),
    };
    this.#names.set(caller, names);
    return names;
  }

  /**
   * The values of `${dependency.NAME}` and `${proxy}` for a process. Pass null for a process without its own addresses.
   */
  namesOf(caller: Caller): Names {
    return this.#names.get(caller) ?? {};
  }

  /** Tells the mocks that the target is about to get this event from its target file. */
  announce(body: string): void {
    // Ignore the error here, because a failed thread ends the load with its own message.
    this.thread?.ask("announce", body).catch(() => undefined);
    for (const { file, announced } of this.mocks) if (file.preset === "stripe") announced.add(body);
  }

  forgetBefore(time: number): void {
    for (const mock of this.mocks) mock.forgetBefore(time);
  }

  [Symbol.dispose](): void {
    this.thread?.[Symbol.dispose]();
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #apiOf(mock: Mock, caller: Caller): Api {
    return async (request) => {
      const proxy = typeof caller === "number" ? this.storeProxies[caller] : undefined;
      return (await this.tap.pass(request, mock.serve(request, caller, proxy))).reaction;
    };
  }

  async #openMocks(caller: Caller, tls?: Tls): Promise<Names> {
    const names: Record<string, string> = {};
    for (const mock of this.mocks) {
      const api = this.#apiOf(mock, caller);
      names[`dependency.${mock.name}`] =
        mock.file.preset === "smtp"
          ? await this.#listen(
              "smtp",
              (await import("./smtp-listener.ts")).smtpServer(api, mock.file.starttls ? tls : undefined),
            )
          : await this.#listen("http", processorServer(api));
    }
    return names;
  }

  #openProxy(tls: Tls, caller: Caller): Promise<string> {
    const apiOf = (host: string): Api | undefined => {
      const mock = this.mocks.find(({ file }) => file.host === host);
      return mock && this.#apiOf(mock, caller);
    };
    return this.#listen("http", proxyServer({ tls, apiOf, onRefused: (host) => this.log.refuse(host) }));
  }

  async #listen(scheme: string, server: Server): Promise<string> {
    this.#servers.push(server);
    server.on("connection", (socket: Socket) => {
      this.#sockets.add(socket.once("close", () => this.#sockets.delete(socket)));
    });
    await listenLocally(server);
    return `${scheme}://${HOST}:${portOf(server)}`;
  }
}
