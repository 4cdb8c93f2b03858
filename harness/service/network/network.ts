/**
 * The connections ("links") of an environment that can get network faults. The start does not wait for Toxiproxy to be
 * fetched.
 */
import { Failure } from "../../core/fail.ts";
import type { LinkState } from "../../model/run/scenario.ts";
import { deferred } from "../deferred.ts";
import type { EnvironmentOptions } from "../environment-options.ts";
import type { Reaper } from "../process/reaper.ts";
import type { Fetching } from "../running-target.ts";
import type { Toxiproxy } from "../toxiproxy/client.ts";
import { startToxiproxy, type ToxiproxyOptions } from "../toxiproxy/toxiproxy.ts";
import { Links } from "./links.ts";

export interface Network {
  readonly links: Links | null;
  /** `absent` if the run uses no links. While Toxiproxy is being fetched, the state is already `there`. */
  readonly state: LinkState;
  /** Says how Toxiproxy ended, or null while it runs. */
  readonly ended: () => string | null;
  /** Set while Toxiproxy is being downloaded or built. */
  readonly fetching?: Fetching<Found>;
}

type Found = { readonly toxiproxy: Toxiproxy } | { readonly lacking: string };

export const NO_NETWORK: Network = { links: null, state: "absent", ended: () => null };

export const WITHOUT_TOXIPROXY: LinkState = { skip: "start.toxiproxy is false, so no network fault can be injected" };

export function startNetwork(reaper: Reaper, options: EnvironmentOptions): Promise<Network> {
  return new Promise((resolve, reject) => {
    let toxiproxy: Toxiproxy | null = null;
    const ended = (): string | null => toxiproxy?.ended() ?? null;
    let latest = "";
    const { promise: awaited, resolve: hurry } = deferred();
    const onFetch = (state: string): void => {
      latest = state;
      resolve({
        links: new Links(null),
        state: "there",
        ended,
        fetching: { ended: finding, state: () => latest, hurry },
      });
    };
    const finding = find(reaper, options, { onFetch, awaited });
    finding.then((found) => {
      if ("lacking" in found) return resolve({ ...NO_NETWORK, state: found });
      toxiproxy = found.toxiproxy;
      resolve({ links: new Links(toxiproxy), state: "there", ended });
    }, reject);
  });
}

/** Waits until Toxiproxy has been fetched or has proved unavailable, and returns the final network. */
export async function completed({ fetching, ...network }: Network): Promise<Network> {
  if (fetching === undefined) return network;
  const found = await fetching.ended;
  if ("lacking" in found) return { ...NO_NETWORK, state: found };
  await network.links?.attach(found.toxiproxy);
  return network;
}

/**
 * Starts Toxiproxy. If it is unavailable, returns the reason, so that the scenarios without network faults can still
 * run.
 */
async function find(
  reaper: Reaper,
  options: EnvironmentOptions,
  fetch: Pick<ToxiproxyOptions, "onFetch" | "awaited">,
): Promise<Found> {
  const { toxiproxy: backend, logs, over } = options;
  const signal = over === undefined ? options.signal : AbortSignal.any([options.signal, over]);
  const choice = backend?.kind === "url" ? backend.url : backend?.kind;
  try {
    return { toxiproxy: await startToxiproxy(reaper, logs, { ...options, choice, signal, ...fetch }) };
  } catch (error) {
    if (!(error instanceof Failure && error.code === "unavailable")) throw error;
    // Join the lines, because a report shows each reason on one line.
    return { lacking: error.message.replace(/\n\s*/g, " ") };
  }
}
