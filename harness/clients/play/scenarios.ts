/** The scenarios for a client, in the order in which they run. */
import {
  CHAINS_MAX,
  chainsOf,
  growthIn,
  jitterIn,
  PAUSE_CHAINS_MAX,
  pauseIn,
  waitsOf,
  wasBusy,
} from "../../model/client/backoff.ts";
import {
  type ClientScenarioFacts,
  type PlacedFault,
  type Round,
  UNDISTURBED,
} from "../../model/client/client-history.ts";
import type { Contract } from "../../model/target/contract.ts";

/**
 * The faults to inject into the first attempts of an operation, one per attempt. Later attempts get normal responses.
 */
export interface Script {
  readonly steps: readonly PlacedFault[];
  /** No more faults are injected once this time has passed since the first one. */
  readonly forMs?: number;
  /**
   * Injects the faults into only this operation of a start, because they end the client's work. By default, the first
   * operation on each route gets them.
   */
  readonly only?: "first" | "middle" | "last";
}

export interface ClientScenario extends ClientScenarioFacts {
  /** The script of the next round, given this scenario's finished rounds. Returns null when the scenario is done. */
  next(finished: readonly Round[]): Script | null;
}

/** The time limit for all chains of retries. A client with long waits would otherwise need many minutes. */
const CHAINS_MS_MAX = 180_000;
/** If the first chain of retries takes longer than this, later chains get one failure less. */
const CHAIN_MS_MAX = 4_000;

export function inTurn(...rounds: readonly (readonly PlacedFault[])[]): ClientScenario["next"] {
  return oneByOne(...rounds.map((steps) => ({ steps })));
}

function oneByOne(...scripts: readonly Script[]): ClientScenario["next"] {
  return ({ length }) => scripts[length] ?? null;
}

/** Scenarios in which the operation takes effect fail at most two attempts, because most clients make three. */
export function clientScenarios({ inFlight: { answers } }: Contract): readonly ClientScenario[] {
  return [
    {
      id: UNDISTURBED,
      title: "Nothing fails",
      requirement: "Each new request has its own key, and the client reports success.",
      next: inTurn([], [], []),
    },
    {
      id: "answer-lost",
      title: "The request takes effect, but one or two responses are lost",
      requirement: "A retry has the same key and the same body.",
      next: inTurn(["lost"], ["lost", "lost"]),
    },
    {
      id: "connection-reset",
      title: "The connection is reset before the request takes effect",
      requirement: "A retry has the same key, and the client waits between attempts.",
      next: (finished) => {
        const pause = pauseIn(chainsOf(finished, "reset").map(waitsOf), wasBusy(finished));
        const isOpen = finished.length === 0 || pause === "open";
        return isOpen && finished.length < PAUSE_CHAINS_MAX ? { steps: times(3, "reset") } : null;
      },
    },
    {
      id: "server-error",
      title: "The request takes effect, but gets a 500, or a 502 or 504 in HTML",
      requirement: "The client does not assume that nothing happened. A retry has the same key.",
      next: inTurn(["500"], ["502"], ["504"]),
    },
    {
      id: "told-to-wait",
      title: "429 and 503 with Retry-After",
      requirement: "The client waits at least as long as Retry-After says.",
      next: inTurn(["429"], ["503"]),
    },
    {
      id: "still-in-progress",
      title: "The API says that the request is still in progress",
      requirement: "The client retries with the same key.",
      ...((answers === "undocumented" || answers.length === 0) && {
        skipped: "the contract promises no such response (contract.inFlight.answers)",
      }),
      next: inTurn(["in-progress"]),
    },
    {
      id: "slow-answer",
      title: "The response arrives late",
      requirement: "The client waits, or it retries with the same key.",
      next: inTurn(["slow"]),
    },
    {
      id: "truncated-answer",
      title: "The response is cut off",
      requirement: "The client exits, and does not claim that the request failed.",
      next: inTurn(["truncated"]),
    },
    {
      id: "refused",
      title: "The API refuses the request with 422, 400, or 402",
      requirement: "The client does not repeat a refused request, and reports no success.",
      next: oneByOne(
        { steps: times(2, "422"), only: "last" },
        { steps: times(2, "400"), only: "middle" },
        { steps: times(2, "402"), only: "first" },
      ),
    },
    {
      id: "client-killed",
      title: "The client is killed while it waits for its response, and starts again",
      requirement: "The request takes effect once, although the program starts twice.",
      // Kills the client at its last operation, where it has the most work that it could repeat.
      next: oneByOne({ steps: ["kill-after-effect"], only: "last" }, { steps: ["kill-before-effect"], only: "first" }),
    },
    {
      id: "short-outages",
      title: "Many requests each get several 503s in a row",
      requirement: "The waits between retries grow, and vary randomly.",
      next: nextOutage,
    },
    {
      id: "long-outage",
      title: "The API returns 503 for up to 10 s. The client then starts again without faults",
      requirement: "A client that gives up does not report a success.",
      next: oneByOne({ steps: times(30, "outage"), forMs: 10_000 }, { steps: [] }),
    },
  ];
}

function nextOutage(finished: readonly Round[]): Script | null {
  const chains = chainsOf(finished, "outage").map(waitsOf);
  const spentMs = finished.reduce((sum, { startedAt, endedAt }) => sum + (endedAt - startedAt) / 1000, 0);
  const signs = [growthIn, jitterIn].map((signIn) => signIn(chains, wasBusy(finished)));
  const isOpen = finished.length === 0 || (signs.includes("open") && !signs.includes("absent"));
  if (!isOpen || finished.length >= CHAINS_MAX || spentMs > CHAINS_MS_MAX) return null;
  const firstMs = (chains[0] ?? []).reduce((sum, ms) => sum + ms, 0);
  return { steps: times(firstMs > CHAIN_MS_MAX ? 3 : 4, "outage") };
}

function times(count: number, step: PlacedFault): readonly PlacedFault[] {
  return Array.from({ length: count }, () => step);
}
