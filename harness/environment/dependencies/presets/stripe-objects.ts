/** The objects of the Stripe preset: how they are made, found, and shown. */
import { newId } from "../preset.ts";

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

export class StripeObjects {
  readonly #byId = new Map<string, StripeObject>();

  create(kind: Kind, params: Params, fields: StripeObject, id = newId(PREFIXES[kind])): StripeObject {
    const created = Math.floor(Date.now() / 1000);
    const object = { id, object: kind, created, livemode: false, description: null, metadata: {}, ...fields };
    this.#byId.set(id, object);
    return this.update(object, params);
  }

  update(object: StripeObject, params: Params): StripeObject {
    for (const name of COPIED) if (params[name] !== undefined) object[name] = params[name];
    object["metadata"] = { ...Object(object["metadata"]), ...Object(params["metadata"]) };
    return object;
  }

  get(kind: Kind, id: string): StripeObject {
    const object = this.#byId.get(id);
    if (object?.["object"] === kind) return object;
    throw new StripeError(404, "resource_missing", `No such ${kind}: '${id}'`);
  }

  /** Seed data may name objects that this stand-in never made. They are created with these fields. */
  adopt(kind: Kind, id: string, fields: StripeObject = {}): StripeObject {
    return this.#byId.has(id) ? this.get(kind, id) : this.create(kind, {}, fields, id);
  }

  list(kind: Kind, params: Params): StripeObject {
    const filters = FILTERS.filter((name) => params[name] !== undefined);
    const found = this.#page(kind, params, (object) => filters.every((name) => object[name] === params[name]));
    return { object: "list", ...found };
  }

  /** All clauses must match exactly. */
  search(kind: Kind, params: Params): StripeObject {
    const clauses = [...String(params["query"]).matchAll(CLAUSE)];
    const matches = (object: StripeObject): boolean =>
      clauses.every(([, field = "", name, ...values]) => {
        const value = name === undefined ? object[field] : Object(object[field])[name];
        return String(value) === values.find((one) => one !== undefined);
      });
    return { object: "search_result", next_page: null, ...this.#page(kind, params, matches) };
  }

  expanded(object: StripeObject, { expand }: Params): StripeObject {
    const names = Object.values(Object(expand)).map((path) => String(path).split(".")[0] ?? "");
    const known = names.flatMap((name) => {
      const inner = this.#byId.get(String(object[name]));
      return inner === undefined ? [] : [[name, inner]];
    });
    return { ...object, ...Object.fromEntries(known) };
  }

  #page(kind: Kind, params: Params, matches: (object: StripeObject) => boolean): StripeObject {
    const all = [...this.#byId.values()].filter((object) => object["object"] === kind && matches(object)).reverse();
    const from = all.findIndex(({ id }) => id === params["starting_after"]) + 1;
    const end = from + (Number(params["limit"]) || PAGE);
    return { url: `/v1/${kind}s`, has_more: all.length > end, data: all.slice(from, end) };
  }
}
