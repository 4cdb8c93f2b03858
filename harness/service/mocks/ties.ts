/**
 * Matches ("ties") a call to its operation by the strongest evidence available: a marker or a client's key, then an id,
 * then the provider key of an earlier call, and last that only one operation could have made it. Without evidence, the
 * call gets no tie.
 */

import type { NameOwner } from "../../model/run/name-index.ts";
import { siteOf, type TiedBy } from "../../model/run/outbound.ts";
import { namesInText } from "./names.ts";
import type { Owner, Owners } from "./owners.ts";
import type { SeenCall, Tie } from "./seen-call.ts";

interface Options {
  /**
   * Whether the service calls this route after it has responded. Such calls cannot be attributed to the requests in
   * flight.
   */
  readonly isLate: (site: string) => boolean;
  /** Set when ties are used to place faults. Operations whose clients have disconnected are then ignored. */
  readonly isGuess?: boolean;
  /** Whether an id appears in too many calls to identify one operation. */
  readonly isCommon?: (name: string) => boolean;
}

export class Ties {
  readonly #owners: Owners;
  readonly #options: Options;
  /** For each id that a call used or created, the markers of the operations that made those calls. */
  readonly #ids = new Map<string, Set<string>>();
  readonly #firstUses = new Map<string, Tie>();

  constructor(owners: Owners, options: Options) {
    this.#owners = owners;
    this.#options = options;
  }

  of(call: SeenCall): Tie | null {
    const named = this.#named(call);
    const flying = call.flights.map(({ owner }) => owner.reference);
    const isLate = this.#options.isLate(siteOf(call));
    if (named.length > 0) {
      const possible = isLate ? named : narrowed(named, flying);
      return this.#only(call, possible, "name") ?? this.#only(call, this.#toldOf(call, possible), "id");
    }
    const near = [...flying, ...call.lingering.map(({ reference }) => reference)];
    const byId = this.#byId(call);
    const ofId = isLate || call.noun === null ? byId : byId.filter((reference) => near.includes(reference));
    return (
      this.#only(call, ofId, "id") ??
      this.#byProviderKey(call, isLate, flying) ??
      (isLate ? null : this.#only(call, this.#options.isGuess ? flying : near, "flight")) ??
      (call.alone === undefined ? null : this.#only(call, [call.alone], "flight"))
    );
  }

  /** Learns the ids and the key of a tied call. Call this method in order of arrival, once the call has its result. */
  learn(call: SeenCall, tie: Tie): void {
    const { reference } = tie.owner;
    if (call.key !== null) this.#owners.learnKeyHash(tie.owner, call.key, call.names);
    if (call.key !== null && call.noun !== null && this.firstUseOf(call) === undefined)
      this.#firstUses.set(keyOf(call), tie);
    // Record every operation that uses an id, because an id in the calls of two operations identifies neither.
    for (const name of call.names)
      if (tie.by === "name" || this.#ids.has(name) || this.#owners.names.ownersOfWord(name).byId.length > 0)
        addTo(this.#ids, name, reference);
    // Do not learn ids from a tie by timing. It would not exist with concurrent operations, so faults cannot rely on
    // it.
    if (this.#options.isGuess && tie.by === "flight") return;
    for (const name of madeNames(call)) addTo(this.#ids, name, reference);
  }

  forget(isOld: (reference: string) => boolean): void {
    for (const [key, { owner }] of this.#firstUses) if (isOld(owner.reference)) this.#firstUses.delete(key);
    for (const [name, references] of this.#ids) {
      const all = [...references];
      if (all.every(isOld)) this.#ids.delete(name);
      // Keep two operations, so that the id stays ambiguous.
      else for (const reference of all.slice(2)) if (isOld(reference)) references.delete(reference);
    }
  }

  /** The operation to which the first call with the same idempotency key was attributed. */
  firstUseOf(call: SeenCall): Tie | undefined {
    return call.key === null ? undefined : this.#firstUses.get(keyOf(call));
  }

  #named(call: SeenCall): readonly string[] {
    const { byReference, names } = this.#owners;
    const markers = call.names.filter((name) => byReference.has(name));
    const all = markers.length > 0 ? markers : call.names.flatMap((name) => markersOf(names.ownersOfWord(name).byKey));
    return all.filter((reference) => this.#begun(reference, call).length > 0);
  }

  /**
   * Among operations that share a key, finds the one whose success response alone contains another id of the call, such
   * as a row id.
   */
  #toldOf(call: SeenCall, references: readonly string[]): readonly string[] {
    const told = call.names.flatMap((name) => {
      const { byMarker, byKey, byId } = this.#owners.names.ownersOfWord(name);
      const owners = new Set(markersOf(byId));
      return byMarker.length + byKey.length === 0 && owners.size === 1 && !this.#options.isCommon?.(name)
        ? [...owners]
        : [];
    });
    return told.filter(
      (one) => references.includes(one) && this.#begun(one, call).some((owner) => owner.isAcknowledged),
    );
  }

  #byId(call: SeenCall): readonly string[] {
    return [...call.names, ...madeNames(call)].flatMap((name) => {
      const references = new Set([
        ...markersOf(this.#owners.names.ownersOfWord(name).byId),
        ...(this.#ids.get(name) ?? []),
      ]);
      return references.size === 1 && !this.#options.isCommon?.(name) ? [...references] : [];
    });
  }

  /**
   * Ties a call to the first user of its provider key, unless that operation has ended without interruption. Then
   * another operation has reused the key.
   */
  #byProviderKey(call: SeenCall, isLate: boolean, flying: readonly string[]): Tie | null {
    const first = this.firstUseOf(call);
    if (first === undefined) return null;
    const { reference, interruptedAt } = first.owner;
    const mayCall = isLate || flying.includes(reference) || interruptedAt > -Infinity || flying.length === 0;
    return mayCall ? this.#only(call, [reference], "provider-key") : null;
  }

  #only(call: SeenCall, references: readonly string[], by: TiedBy): Tie | null {
    const [reference, other] = new Set(references);
    if (reference === undefined || other !== undefined) return null;
    const begun = this.#begun(reference, call);
    const requests = begun.filter(({ isSetup }) => !isSetup);
    const flying = call.flights.map(({ owner }) => owner);
    const possible = requests.length > 0 ? requests : begun;
    // If any candidate was interrupted, the one in flight is only the most likely caller.
    const isClear = !this.#options.isLate(siteOf(call)) && possible.every((one) => one.interruptedAt === -Infinity);
    const [owner, second] = narrowed(possible, flying);
    if (owner === undefined) return null;
    return { owner, by, isExact: possible.length === 1 || (isClear && second === undefined) };
  }

  #begun(reference: string, { at }: SeenCall): readonly Owner[] {
    return this.#owners.byReference.get(reference)?.filter(({ beganAt }) => beganAt <= at) ?? [];
  }
}

/** The items that are also in `likely`, or all items if none is. */
function narrowed<Item>(all: readonly Item[], likely: readonly Item[]): readonly Item[] {
  const both = all.filter((one) => likely.includes(one));
  return both.length > 0 ? both : all;
}

function markersOf(owners: readonly NameOwner[]): readonly string[] {
  return owners.map(({ reference }) => reference);
}

function addTo(index: Map<string, Set<string>>, name: string, reference: string): void {
  index.set(name, (index.get(name) ?? new Set<string>()).add(reference));
}

function madeNames({ result, noun, made }: SeenCall): readonly string[] {
  return result === "executed" && noun !== null ? namesInText(`${made.id ?? ""} ${made.names ?? ""}`) : [];
}

function keyOf({ dependency, key }: SeenCall): string {
  return `${dependency} ${key}`;
}
