/**
 * Fills in the requests that prepare a race, as a client would: with new keys and names, and ids from its responses.
 */

import type { UserValues } from "../../../../http/actions/action.ts";
import { isId } from "../../../../http/actions/origins.ts";
import type { ClientValue, Use } from "../../../../http/actions/recorded-actions.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { clientCopyOf, renewableValuesOf, takeValues } from "../requests/client-copies.ts";
import { UNUSED_KEY } from "../requests/variants.ts";
import { aimedValues } from "./aim.ts";
import { upserts } from "./conflicts.ts";
import type { Recording } from "./recording.ts";
import type { Setup } from "./setups.ts";

export class RivalClient {
  readonly #recording: Recording;
  readonly #setup: Setup;
  readonly #action: JourneyRequest;
  readonly #anchor: JourneyRequest;
  /** The values, such as a product id, that point both racing requests at one row. Responses never overwrite them. */
  readonly #aimed: UserValues;
  readonly #values: UserValues = new Map();
  readonly #renewed = new Set<JourneyRequest>();

  constructor(recording: Recording, setup: Setup) {
    this.#recording = recording;
    this.#setup = setup;
    [this.#action, this.#anchor] = [recording.named(setup.action), recording.named(setup.anchor)];
    const from = setup.aim && recording.rowAt(this.#action, setup.aim.from);
    const to = setup.aim && recording.rowAt(this.#anchor, setup.aim.to);
    this.#aimed = from && to ? aimedValues(recording, this.#action, from, to) : new Map();
    for (const { variable, isCredential } of setup.isNewCustomer ? renewableValuesOf(recording, this.#action) : [])
      if (isCredential) this.#values.set(variable, variable.next());
  }

  /** Gives the request a new key, and new values of these kinds. Returns whether it has any such value. */
  renew(request: JourneyRequest, kinds: readonly ClientValue["kind"][]): boolean {
    const recording = this.#recording;
    // Keep the ids that the other racing request sends too, because they name the object that both use.
    const common = request === this.#action && request !== this.#anchor ? recording.actionOf(this.#anchor).uses : [];
    const own = renewableValuesOf(recording, request)
      .filter(({ variable, isCredential }) => kinds.includes(variable.kind) && !isCredential)
      .filter(({ variable, isKey }) => isKey || common.every((one) => one.variable !== variable));
    for (const { variable } of own) this.#values.set(variable, variable.next());
    this.#renewed.add(request);
    return own.length > 0;
  }

  /** Gives the second request of the race a new idempotency key and new ids, if the recorded ones are already used. */
  renewAction(): void {
    const [action, anchor] = [this.#action, this.#anchor];
    const isUnused = this.#recording.before(action).includes(anchor) && (!action.key || action.key !== anchor.key);
    if (!isUnused) this.renew(action, ["key", "id"]);
    if (!this.#setup.hasOtherValues) return;
    this.renew(action, ["name", "text"]);
    for (const { variable, recorded } of overwritesOf(this.#recording, action))
      if ("next" in variable)
        this.#values.set(variable, isNumeric(recorded) ? String(Number(recorded) + 1) : variable.next());
  }

  take(request: JourneyRequest, response: Responded): void {
    takeValues(this.#recording, request, response, this.#values);
  }

  copyOf(recorded: JourneyRequest): JourneyRequest {
    return clientCopyOf(this.#recording, recorded, {
      customerOf: this.#setup.customerOf,
      replaces: this.#action,
      keyNumber: this.#renewed.has(recorded) ? UNUSED_KEY : undefined,
      textOf: (use) => this.#textOf(use),
    });
  }

  #textOf(use: Use): string {
    const { amount } = this.#setup;
    const isRaised = amount?.field === use.slot.name && amount.from === Number(use.recorded);
    return (
      this.#aimed.get(use.variable) ?? (isRaised ? String(amount.to) : this.#values.get(use.variable)) ?? use.recorded
    );
  }
}

/**
 * Lists the values in a request that overwrite a stored value, such as a new address. It skips a column whose old value
 * was 0, because adding 5 to 0 looks the same as overwriting 0 with 5.
 */
export function overwritesOf(recording: Recording, request: JourneyRequest): readonly Use[] {
  const written = recording.rowsOf(request).flatMap(({ place, table, before, after = {} }) => {
    if (!before && !upserts(request, place)) return [];
    const [old, now] = [cellsOf(before ?? {}), cellsOf(after)];
    return Object.keys(now)
      .filter((column) => before || ![...table.key, ...(table.unique ?? [])].includes(column))
      .flatMap((column) => (now[column] === old[column] || /^0(\.0+)?$/.test(old[column] ?? "") ? [] : now[column]));
  });
  return recording
    .actionOf(request)
    .uses.filter(({ slot, variable }) => "kind" in variable && (slot.kind === "field" || slot.kind === "query"))
    .filter(
      ({ slot, recorded }) =>
        !(isNumeric(recorded) && isId(slot.name)) && recorded !== request.key && written.includes(recorded),
    );
}
