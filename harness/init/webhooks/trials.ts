/** Sends one webhook or request to a running service, and reports the tables and mocks that the service wrote to. */
import { Failure } from "../../core/fail.ts";
import type { AttemptPlan } from "../../model/run/scenario.ts";
import type { Client } from "../../operations/detect/client.ts";
import { settled } from "../../operations/detect/promises/settled.ts";
import type { SeenCall } from "../../service/mocks/seen-call.ts";
import type { WrittenRow } from "../../service/stores/written-row.ts";
import { watched } from "../keyless/watch.ts";
import type { Explored } from "../proposal/tried-operation.ts";
import type { Payload } from "./payload.ts";

export interface Receiver extends Explored {
  /** The log of calls to the mocks, which grows while requests are sent. */
  readonly calls: readonly SeenCall[];
  /** Opens a client that signs and delivers this payload. */
  senderOf(payload: Payload): Promise<Client>;
}

export interface Sent {
  readonly isAccepted: boolean;
  /** The tables with a new or changed row, and the routes of the outgoing calls that took effect. */
  readonly places: readonly string[];
  readonly placesOfSetup: readonly string[];
  /** The names of the setup steps whose value is an id that a mock generated. */
  readonly issued: readonly string[];
}

const REFUSED: Sent = { isAccepted: false, places: [], placesOfSetup: [], issued: [] };

/** A failed `setup` counts as a refusal. The request has no key unless `plan` gives one. */
export async function sentOnce(
  receiver: Receiver,
  open: () => Promise<Client>,
  plan: Partial<AttemptPlan> = {},
): Promise<Sent> {
  const { database, calls } = receiver;
  try {
    const client = await open();
    // Try the setup first to fail fast, because `prepare` keeps retrying a failing setup.
    await client.trySetup();
    await database?.changes();
    const first = calls.length;
    const { operation, marks } = await client.prepare();
    await settled(client);
    const [rowsOfSetup, ofSetup] = [(await database?.changes()) ?? [], calls.slice(first)];
    const { exchange, rows } = await watched(receiver, client, { ...plan, operation });
    return {
      isAccepted: exchange.isSuccess,
      places: placesOf(rows, calls.slice(first + ofSetup.length)),
      placesOfSetup: placesOf(rowsOfSetup, ofSetup),
      issued: Object.keys(marks).filter((name) => ofSetup.some(({ made }) => made.id === marks[name])),
    };
  } catch (error) {
    if (error instanceof Failure && error.code !== "target-lost") return REFUSED;
    throw error;
  }
}

/** Whether `one` had an effect that `other` did not. Without a change log, only the responses can show that. */
export function doesMore({ database }: Receiver, one: Sent, other: Sent = REFUSED): boolean {
  if (!one.isAccepted) return false;
  return one.places.some((place) => !other.places.includes(place)) || (!database?.hasLog && !other.isAccepted);
}

function placesOf(rows: readonly WrittenRow[], calls: readonly SeenCall[]): readonly string[] {
  return [
    ...rows.map(({ table, isNew }) => `${isNew ? "new" : "changed"} row of ${table}`),
    ...calls.filter(({ noun, result }) => noun !== null && result === "executed").map(({ route }) => route),
  ];
}
