/**
 * The objects of the Stripe preset, as one account sees them. Only `create` and `change` write. Each change keeps the
 * previous field values, which a lagging search still sees and an event reports as `previous_attributes`.
 */
import { isDeepStrictEqual } from "node:util";
import { newId } from "../preset.ts";
import { notFound } from "./errors.ts";
import { eventFields, withoutRequest } from "./events.ts";
import {
  assumedFields,
  DEFAULTS,
  type Fields,
  type Kind,
  LINKS,
  nowSeconds,
  PREFIXES,
  type StripeObject,
} from "./kinds.ts";
import { TermIndex } from "./term-index.ts";

/** The fields by which lists and searches usually select. */
const INDEXED = [
  ...["customer", "payment_intent", "charge", "email", "subscription"],
  ...["transfer", "transfer_group", "destination", "source_transaction"],
];

/** The event type that an update emits, for each kind of object that has such an event. */
const UPDATED: Partial<Record<Kind, string>> = {
  charge: "charge.updated",
  refund: "refund.updated",
  customer: "customer.updated",
  transfer: "transfer.updated",
  subscription: "customer.subscription.updated",
};

const OF_OTHER_ACCOUNT =
  ". It belongs to another account. If both API keys are of one account, add `oneAccount: true` to this dependency.";

interface Entry {
  readonly object: StripeObject;
  readonly account: string;
  /** The creation time by `performance.now`, adjusted to be unique. */
  readonly number: number;
  /** `assumed` means that the object is from seed data and no call has shown its state yet. */
  origin: "made" | "assumed" | "seeded";
  isWritten: boolean;
  usedAt: number;
  /** The changes that a search may not see yet, oldest first. */
  readonly changes: { readonly at: number; readonly previous: Fields }[];
  /** The old values of the fields that changed since the object's last event. */
  unannounced?: Fields;
  /** The `created` time of the last event about this object, or about one that refers to it. */
  announcedAt?: number;
}

interface SavedObjects {
  readonly savedAt: number;
  readonly index: ReadonlyMap<string, readonly Entry[]>;
  readonly entries: readonly { readonly entry: Entry; readonly copy: Entry; readonly fields: StripeObject }[];
}

/** The objects of all accounts. */
export class ObjectStore {
  readonly byId = new Map<string, Entry>();
  readonly index = new TermIndex<Entry>();
  readonly searchLagMs: number;
  lastNumber = 0;
  /** For each state that this store has seen: one with its own entries. */
  readonly #own = new WeakMap<SavedObjects, SavedObjects>();

  constructor(searchLagMs: number) {
    this.searchLagMs = searchLagMs;
  }

  save(): SavedObjects {
    const entries = [...this.byId.values()].map((entry) => ({
      entry,
      copy: { ...entry, changes: [...entry.changes] },
      fields: { ...entry.object },
    }));
    const saved = { savedAt: performance.now(), index: this.index.save(), entries };
    this.#own.set(saved, saved);
    return saved;
  }

  /**
   * Updates each object in place, because others refer to it. So the state of another store is copied first. Each object
   * also gets back its age, because searches lag.
   */
  restore(saved: SavedObjects): void {
    const own = this.#own.get(saved) ?? structuredClone(saved);
    this.#own.set(saved, own);
    const ageMs = performance.now() - own.savedAt;
    this.index.restore(own.index);
    this.byId.clear();
    for (const { entry, copy, fields } of own.entries) {
      const changes = copy.changes.map(({ at, previous }) => ({ at: at + ageMs, previous }));
      refill(entry, { ...copy, changes, number: copy.number + ageMs });
      refill(entry.object, fields);
      this.byId.set(fields.id, entry);
    }
  }

  /**
   * Drops old objects. An object from seed data is kept only if it was changed, because otherwise the next read can
   * recreate it.
   */
  forgetBefore(time: number): void {
    const stays = ({ origin, isWritten, usedAt }: Entry) => usedAt >= time || (origin !== "made" && isWritten);
    const kept = new Set([...this.byId.values()].filter(stays));
    // Also keep every object that a kept one refers to. The loop visits the entries that it adds.
    for (const { object } of kept)
      for (const name of Object.keys(LINKS)) {
        const named = this.byId.get(String(object[name]));
        if (named !== undefined) kept.add(named);
      }
    for (const [id, entry] of this.byId) if (!kept.has(entry)) this.byId.delete(id);
    this.index.keepOnly(kept);
  }
}

function refill<Value extends object>(object: Value, fields: Value): void {
  for (const name of Object.keys(object)) if (!(name in fields)) Reflect.deleteProperty(object, name);
  Object.assign(object, fields);
}

/** A field and its value, such as `["metadata.order", "7"]`. */
export type Term = readonly [field: string, value: unknown];

export class StripeObjects {
  /** The objects created through this instance, oldest first. */
  readonly made: StripeObject[] = [];
  readonly #store: ObjectStore;
  readonly #account: string;
  readonly #cause: Fields | undefined;
  #announcedAt = 0;

  /** `cause` has the fields that all events of this view share. Without it, no events are created. */
  constructor(store: ObjectStore, account: string, cause?: Fields) {
    this.#store = store;
    this.#account = account;
    this.#cause = cause;
  }

  /** A view of the same objects, for changes that happen later without a call from the target. */
  later(): StripeObjects {
    const later = new StripeObjects(this.#store, this.#account, this.#cause && withoutRequest(this.#cause));
    later.#announcedAt = this.#announcedAt;
    return later;
  }

  create(kind: Kind, fields: Fields, id = newId(PREFIXES[kind])): StripeObject {
    const object = this.#written(this.#add(kind, id, fields, "made"));
    this.made.push(object);
    return object;
  }

  change(object: StripeObject, fields: Fields): StripeObject {
    const entry = this.#entry(object.object, object.id);
    const [at, { changes }] = [performance.now(), entry];
    const changed = Object.keys(fields).filter((name) => !isDeepStrictEqual(fields[name], object[name]));
    const previous = Object.fromEntries(changed.map((name) => [name, object[name]]));
    changes.push({ at, previous });
    if (this.#cause !== undefined) entry.unannounced = { ...previous, ...entry.unannounced };
    while ((changes[0]?.at ?? Infinity) <= at - this.#store.searchLagMs) changes.shift();
    Object.assign(object, fields);
    const hasNewTerms =
      !entry.isWritten || Object.keys(fields).some((name) => name === "metadata" || INDEXED.includes(name));
    return hasNewTerms ? this.#written(entry) : object;
  }

  /** Like `change`, but also emits an update event if any value changed. */
  update(object: StripeObject, fields: Fields): StripeObject {
    const entry = this.#entry(object.object, object.id);
    const type = UPDATED[object.object];
    entry.unannounced = {};
    this.change(object, fields);
    return type === undefined || Object.keys(entry.unannounced).length === 0 ? object : this.announce(type, object);
  }

  /**
   * Emits an event with the object's current state. Related events get `created` times a second apart, even in the
   * future, so that a receiver can detect stale events by that field.
   */
  announce(type: string, object: StripeObject): StripeObject {
    if (this.#cause === undefined) return object;
    const entry = this.#entry(object.object, object.id);
    const related = [entry, ...Object.keys(LINKS).flatMap((name) => this.#store.byId.get(String(object[name])) ?? [])];
    const last = Math.max(this.#announcedAt, ...related.map(({ announcedAt = 0 }) => announcedAt));
    const created = Math.max(nowSeconds(), last + 1);
    this.#announcedAt = created;
    for (const one of related) one.announcedAt = created;
    this.create("event", { ...this.#cause, ...eventFields(type, object, entry.unannounced ?? {}), created });
    entry.unannounced = {};
    return object;
  }

  has(id: string): boolean {
    return this.#store.byId.has(id);
  }

  /**
   * Returns an object, and creates it if the id is unknown. The service's seed data may refer to objects that the mock
   * never created.
   */
  get(kind: Kind, id: string): StripeObject {
    if (!this.has(id)) this.#add(kind, id, assumedFields(kind, id), "assumed");
    return this.#entry(kind, id).object;
  }

  /**
   * Like `get`, but gives an object from seed data the `state` that the call needs. Only the first such call sets the
   * state.
   */
  expect(kind: Kind, id: string, state: Fields): StripeObject {
    const object = this.get(kind, id);
    const entry = this.#entry(kind, id);
    if (entry.origin !== "assumed") return object;
    entry.origin = "seeded";
    return this.change(object, state);
  }

  /**
   * Yields objects that may match the terms; the caller must test them. `after` is the id at which the last page ended.
   */
  *listed(kind: Kind, terms: readonly Term[], after?: string, isBackwards = false): Generator<StripeObject> {
    const [{ index }, texts] = [this.#store, this.#texts(kind, terms)];
    const from = after === undefined ? undefined : this.#entry(kind, after).number;
    const entries = isBackwards ? index.oldestFirst(texts, from) : index.newestFirst(texts, from);
    for (const { object } of entries) yield object;
  }

  /**
   * Like `listed`, but also yields each object's older state in the lagging search index
   * (https://docs.stripe.com/search).
   */
  *searched(kind: Kind, terms: readonly Term[], after?: string): Generator<{ object: StripeObject; seen: Fields }> {
    const seenAt = performance.now() - this.#store.searchLagMs;
    const below = after === undefined ? seenAt : this.#entry(kind, after).number;
    for (const { object, changes } of this.#store.index.newestFirst(this.#texts(kind, terms), below)) {
      const unseen = changes.filter(({ at }) => at > seenAt).reverse();
      yield { object, seen: Object.assign({}, object, ...unseen.map(({ previous }) => previous)) };
    }
  }

  #add(kind: Kind, id: string, fields: Fields, origin: Entry["origin"]): Entry {
    const store = this.#store;
    const created = nowSeconds();
    const object = { id, object: kind, created, livemode: false, metadata: {}, ...DEFAULTS[kind], ...fields };
    const usedAt = performance.now();
    store.lastNumber = Math.max(usedAt, store.lastNumber + 1e-6);
    const times = { number: store.lastNumber, usedAt, changes: [] };
    const entry = { object, account: this.#account, origin, isWritten: false, ...times };
    store.byId.set(id, entry);
    return entry;
  }

  /** Throws for an object of another account. Objects from seed data are exempt, because their account is unknown. */
  #entry(kind: Kind, id: string): Entry {
    const entry = this.#store.byId.get(id);
    if (entry?.object.object !== kind) throw notFound(kind, id);
    if (entry.origin === "made" && entry.account !== this.#account) throw notFound(kind, id, OF_OTHER_ACCOUNT);
    entry.usedAt = performance.now();
    return entry;
  }

  #written(entry: Entry): StripeObject {
    const { object } = entry;
    const fields = INDEXED.flatMap((name): Term[] => (object[name] ? [[name, object[name]]] : []));
    const metadata = Object.entries(Object(object["metadata"])).map(
      ([name, value]): Term => [`metadata.${name}`, value],
    );
    this.#store.index.add(entry, this.#texts(object.object, [...fields, ...metadata]));
    entry.isWritten = true;
    return object;
  }

  #texts(kind: Kind, terms: readonly Term[]): readonly string[] {
    const all = `${this.#account} ${kind}`;
    const indexed = terms.filter(([field]) => INDEXED.includes(field) || field.startsWith("metadata."));
    return [all, ...indexed.map(([field, value]) => `${all} ${field}=${String(value).toLowerCase()}`)];
  }
}
