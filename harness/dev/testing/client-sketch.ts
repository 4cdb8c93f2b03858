/** Small histories of a client for tests. */

import {
  type ClientHistory,
  type ClientRequest,
  type Round,
  type RoundEnd,
  UNDISTURBED,
} from "../../model/client/client-history.ts";
import { strict } from "../../model/contracts/strict.ts";

export type Sent = Partial<ClientRequest>;

export interface SketchedRound {
  readonly sent: readonly Sent[];
  readonly told?: RoundEnd["told"];
}

export const LOST: Sent = { disturbance: "lost", answer: "unanswered", status: null };

/**
 * Builds a history of two fault-free client starts, each with `usual` equal operations, followed by `rounds`. Requests
 * succeed by default.
 */
export function clientSketch(rounds: readonly SketchedRound[], usual = 1): ClientHistory {
  const faultFree = [1, 2].map((start) => ({
    sent: Array.from({ length: usual }, (_, index) => ({ key: `calm-${start}-${index}` })),
  }));
  return {
    run: {
      mode: "client",
      name: "sketch",
      startedAtMs: 0,
      version: "0",
      command: ["idemproof client", "-- pay"],
      contract: strict,
      key: { header: "Idempotency-Key" },
      namesOperations: false,
      namesOutcomes: true,
      levels: {},
      scenarios: [UNDISTURBED, "faulty"].map((id) => ({ id, title: id, requirement: "" })),
    },
    rounds: [...faultFree, ...rounds].map((round, number) =>
      roundOf(round, number, number < faultFree.length ? UNDISTURBED : "faulty"),
    ),
    durationMs: 0,
    reasons: [],
    hasGaps: false,
  };
}

function roundOf({ sent, told = "succeeded" }: SketchedRound, number: number, scenario: string): Round {
  const requests = sent.map(
    (request, index): ClientRequest => ({
      id: `${number}.${index}`,
      life: 0,
      arrivedAt: index * 1_000_000,
      answeredAt: index * 1_000_000,
      route: "POST /charges",
      key: "a",
      reference: null,
      fingerprint: "same",
      fields: {},
      disturbance: null,
      answer: "success",
      status: 201,
      retryAfterMs: null,
      hasEffect: true,
      ...request,
    }),
  );
  return { scenario, startedAt: 0, endedAt: 0, requests, end: { how: "exited", words: "ended", told, log: "log" } };
}
