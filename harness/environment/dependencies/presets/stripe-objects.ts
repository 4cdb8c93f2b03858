/** The objects of the Stripe preset: how they are made, found, and shown. */
import { newId } from "../preset.ts";
import { TermIndex } from "./term-index.ts";

export type Params = Readonly<Record<string, unknown>>;
export type Kind = keyof typeof PREFIXES;
export type StripeObject = Record<string, unknown>;

export interface Made {
  readonly object: StripeObject;
  /** The id of the payment that it refunds in full. */
  readonly undoes?: string;
}

const PREFIXES = { payment_intent: "pi", charge: "ch", refund: "re", customer: "cus" } as const;
/** Parameters that an object repeats unchanged. */
const COPIED = [
  ...["description", "customer", "payment_method", "receipt_email", "statement_descriptor", "shipping"],
  ...["transfer_group", "setup_future_usage", "email", "name", "phone", "address", "reason"],
];
const FILTERS = ["customer", "payment_intent", "charge", "email"];
/** `field:'value'` or `metadata['name']:'value'` */
const CLAUSE = /(\w+)(?:\[["']([^"']+)["']\])?:(?:"([^"]*)"|'([^']*)'|(\S+))/g;
/** Stripe's default. */
const PAGE = 10;

export class StripeError extends Error {
  readonly status: number;
  readonly code: string;

  constructor(status: number, code: string, message: string) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

interface Entry {
  readonly object: StripeObject;
  readonly number: number;
  isSeeded: boolean;
  usedAt: number;
}

export class StripeObjects {
  readonly #byId = new Map<string, Entry>();
  readonly #index = new TermIndex<Entry>();
  #count = 0;

  create(kind: Kind, params: Params, fields: StripeObject, id = newId(PREFIXES[kind])): StripeObject {
    const created = Math.floor(Date.now() / 1000);
    const object = { id, object: kind, created, livemode: false, description: null, metadata: {}, ...fields };
    this.#byId.set(id, { object, number: ++this.#count, isSeeded: false, usedAt: performance.now() });
    return this.update(object, params);
  }

  update(object: StripeObject, params: Params): StripeObject {
    for (const name of COPIED) if (params[name] !== undefined) object[name] = params[name];
    object["metadata"] = { ...Object(object["metadata"]), ...Object(params["metadata"]) };
    const kind = String(object["object"]);
    const fields = FILTERS.flatMap((name) => (object[name] ? [`${kind} ${name}=${object[name]}`] : []));
    const metadata = Object.entries(Object(object["metadata"])).map(([name, value]) => `${kind} [${name}]=${value}`);
    const entry = this.#byId.get(String(object["id"]));
    if (entry !== undefined) this.#index.add(entry, [kind, ...fields, ...metadata]);
    return object;
  }

  get(kind: Kind, id: string): StripeObject {
    const entry = this.#byId.get(id);
    if (entry?.object["object"] !== kind) throw new StripeError(404, "resource_missing", `No such ${kind}: '${id}'`);
    entry.usedAt = performance.now();
    return entry.object;
  }

  /** Seed data may name objects that this stand-in never made. They are created with these fields. */
  adopt(kind: Kind, id: string, fields: StripeObject = {}): StripeObject {
    if (this.#byId.has(id)) return this.get(kind, id);
    const object = this.create(kind, {}, fields, id);
    Object.assign(this.#byId.get(id) ?? {}, { isSeeded: true });
    return object;
  }

  list(kind: Kind, params: Params): StripeObject {
    const filters = FILTERS.filter((name) => params[name] !== undefined);
    const terms = filters.map((name) => `${kind} ${name}=${params[name]}`);
    const found = this.#page(kind, terms, params, (object) => filters.every((name) => object[name] === params[name]));
    return { object: "list", ...found };
  }

  /** All clauses must match exactly. */
  search(kind: Kind, params: Params): StripeObject {
    const clauses = [...String(params["query"]).matchAll(CLAUSE)].map(([, field = "", name, ...values]) => ({
      ...{ field, name },
      value: values.find((one) => one !== undefined),
    }));
    const terms = clauses.flatMap(({ field, name, value }) => {
      if (field === "metadata") return [`${kind} [${name}]=${value}`];
      return FILTERS.includes(field) ? [`${kind} ${field}=${value}`] : [];
    });
    const matches = (object: StripeObject): boolean =>
      clauses.every(
        ({ field, name, value }) => String(name === undefined ? object[field] : Object(object[field])[name]) === value,
      );
    return { object: "search_result", next_page: null, ...this.#page(kind, terms, params, matches) };
  }

  expanded(object: StripeObject, { expand }: Params): StripeObject {
    const names = Object.values(Object(expand)).map((path) => String(path).split(".")[0] ?? "");
    const known = names.flatMap((name) => {
      const inner = this.#byId.get(String(object[name]));
      return inner === undefined ? [] : [[name, inner.object]];
    });
    return { ...object, ...Object.fromEntries(known) };
  }

  forgetBefore(time: number): void {
    const kept = new Set([...this.#byId.values()].filter(({ isSeeded, usedAt }) => isSeeded || usedAt >= time));
    // The loop also visits what it adds.
    for (const { object } of kept)
      for (const name of ["latest_charge", ...FILTERS]) {
        const named = this.#byId.get(String(object[name]));
        if (named !== undefined) kept.add(named);
      }
    for (const [id, entry] of this.#byId) if (!kept.has(entry)) this.#byId.delete(id);
    this.#index.keepOnly(kept);
  }

  #page(kind: Kind, terms: readonly string[], params: Params, matches: (object: StripeObject) => boolean) {
    const limit = Number(params["limit"]) || PAGE;
    const below = this.#byId.get(String(params["starting_after"]))?.number;
    const data: StripeObject[] = [];
    for (const { object } of this.#index.newestFirst([kind, ...terms], below))
      if (matches(object) && data.push(object) > limit) break;
    return { url: `/v1/${kind}s`, has_more: data.length > limit, data: data.slice(0, limit) };
  }
}
