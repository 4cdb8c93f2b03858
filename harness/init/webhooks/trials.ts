/** Sends one message or request to a running service, and says where it wrote. */
import { Failure } from "../../core/fail.ts";
import type { Client } from "../../detect/client.ts";
import { settled } from "../../detect/promises/settled.ts";
import type { SeenCall } from "../../environment/dependencies/seen-call.ts";
import type { AttemptPlan } from "../../model/run/scenario.ts";
import type { WrittenRow } from "../../stores/written-row.ts";
import { watched } from "../keyless/watch.ts";
import type { Explored } from "../proposal/tried-operation.ts";
import type { Payload } from "./payload.ts";

export interface Receiver extends Explored {
  /** The calls to the mocks. It grows during the trials. */
  readonly calls: readonly SeenCall[];
  /** A client that delivers this payload, with its signature. */
  senderOf(payload: Payload): Promise<Client>;
}

export interface Sent {
  readonly isAccepted: boolean;
  /** The tables that got or changed a row, and the calls that took effect. */
  readonly places: readonly string[];
  readonly placesOfSetup: readonly string[];
  /** The names of the steps whose value is an id from a mock. */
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
    // Unlike `prepare`, this does not wait for a setup that keeps failing.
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
