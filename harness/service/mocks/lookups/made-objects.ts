/** The objects that calls have created at a mock. Each has the fields of its call and of its response. */
import { isMap, parseJson, stepsOf } from "../../../core/json.ts";
import { bodyFields, type Fields, fieldText } from "../../../model/client/request-fields.ts";
import { AMOUNT } from "../../../model/text/amounts.ts";
import type { Incoming } from "../../processor/processor-server.ts";
import { type SavedEntries, SavedMap } from "../../processor/saved-map.ts";
import type { Executed } from "../preset.ts";
import { filtersIn, fits, isPlainNumber, isRequired, type Term, termsIn, termsOf } from "./search-terms.ts";

type Members = Readonly<Record<string, unknown>>;

export interface ReadCall {
  readonly request: Incoming;
  /** The body of the call. */
  readonly text: string;
  readonly fields: Fields;
  /** The call's idempotency key, even if the target file does not declare it. */
  readonly key: string | null;
}

export interface MadeObject {
  /** The route of the call that created the object. */
  readonly route: string;
  readonly id: string;
  readonly sent: Members;
  readonly responded: Members;
  readonly terms: readonly Term[];
  /** The object's path for a PUT, a PATCH, or a DELETE. */
  readonly path: string;
  readonly at: number;
}

/** Numbers the objects of all mocks, so that a mock can take the objects of another one. */
let count = 0;

export class MadeObjects {
  /** The objects, by a serial number that is never reused, even after a restore. */
  readonly #objects = new SavedMap<MadeObject>();
  /**
   * Object numbers by value and by path, including those of other plays. The index keeps lookups fast during a load.
   */
  readonly #index = new Map<string, Set<string>>();
  /** The parameters whose value some object has had. They are filters. */
  readonly #understood = new Set<string>();

  /** Creates, updates, or deletes the stored object. Call this after a write has taken effect. */
  note(route: string, { request, text, fields, key }: ReadCall, { id = "", reply }: Executed): void {
    const { method } = request;
    const path = method === "POST" ? `${request.path.replace(/\/$/, "")}/${id}` : request.path;
    const [number = String(count), old] = this.#having(path).find(([, one]) => one.path === path) ?? [];
    count += 1;
    if (method === "DELETE") return void this.#objects.delete(number);
    const body = String(reply.body);
    const made = old ?? {
      route,
      id,
      path,
      sent: {},
      responded: mapWith(id, parseJson(body)) ?? membersIn(body),
      terms: [...termsIn(bodyFields(body, "")), ...[id, key ?? []].flat().map((value) => ({ name: "", value }))],
    };
    const own = termsOf(route, request, fields);
    const isKept = ({ name }: Term) => !old || name === "" || own.every((one) => one.name !== name);
    const terms = [...made.terms.filter(isKept), ...own];
    const sent = { ...made.sent, ...(parseJson(text) === undefined ? nested(fields) : membersIn(text)) };
    this.#objects.set(number, { ...made, sent, terms, at: performance.now() });
    this.#addToIndex(number, { path, terms });
  }

  /** The objects that match the terms, oldest first. */
  find(terms: readonly Term[]): readonly MadeObject[] {
    const filters = filtersIn(terms, (value) => this.#having(value).length > 0);
    const sizeOf = ({ value }: Term): number => this.#index.get(value)?.size ?? 0;
    const [rarest] = filters.filter(isRequired).sort((one, other) => sizeOf(one) - sizeOf(other));
    const objects = (rarest ? this.#having(rarest.value) : [...this.#objects]).map(([, one]) => one);
    return objects.filter((one) => filters.every((filter) => fits(one.terms, filter)));
  }

  /**
   * The parameters that alone keep a lookup from finding an object, and that may be no filters, such as `skip=0`. No field
   * of that object has their name, and no object has ever had their value. `isWanted`: the lookup is about this object.
   */
  hidingParameters(terms: readonly Term[], isWanted: (object: MadeObject) => boolean): readonly string[] {
    const required = filtersIn(terms, (value) => this.#having(value).length > 0).filter(isRequired);
    for (const term of required)
      if (!this.#understood.has(term.name) && this.#having(term.value).some(([, one]) => fits(one.terms, term)))
        this.#understood.add(term.name);
    const open = required.filter(({ name }) => name !== "" && !this.#understood.has(name));
    // Without any other filter, a value that could be an id is the filter.
    const unknown = open.length < required.length ? open : open.filter(isPlainNumber);
    const names = new Set(unknown.map(({ name }) => name));
    const found = names.size === 0 ? [] : this.find(terms.filter(({ name }) => !names.has(name))).filter(isWanted);
    for (const { name } of found[0]?.terms ?? []) if (names.has(name)) this.#understood.add(name);
    return found.some((one) => one.terms.every(({ name }) => !names.has(name))) ? [...names] : [];
  }

  save(): SavedEntries<MadeObject> {
    return this.#objects.save();
  }

  restore(saved: SavedEntries<MadeObject>): void {
    this.#objects.restore(saved);
    for (const [number, object] of this.#objects) this.#addToIndex(number, object);
  }

  /** Deletes the objects that were last written before `time`, a `performance.now()` value. */
  forgetBefore(time: number): void {
    for (const [number, object] of this.#objects) if (object.at < time) this.#objects.delete(number);
    for (const [value, numbers] of this.#index) {
      for (const number of numbers) if (!this.#objects.get(number)) numbers.delete(number);
      if (numbers.size === 0) this.#index.delete(value);
    }
  }

  #addToIndex(number: string, object: Pick<MadeObject, "path" | "terms">): void {
    for (const value of valuesOf(object))
      this.#index.set(value, (this.#index.get(value) ?? new Set<string>()).add(number));
  }

  #having(value: string): readonly (readonly [string, MadeObject])[] {
    return [...(this.#index.get(value) ?? [])].flatMap((number) => {
      const object = this.#objects.get(number);
      return object ? [[number, object] as const] : [];
    });
  }
}

function valuesOf({ path, terms }: Pick<MadeObject, "path" | "terms">): readonly string[] {
  return [path, ...terms.map(({ value }) => value)];
}

function membersIn(text: string): Members {
  const value = parseJson(text);
  return isMap(value) ? value : {};
}

/** Finds the object with this id in a response, which may wrap it, as in `{ "transfer": { "id": … } }`. */
function mapWith(id: string, value: unknown): Members | undefined {
  if (!isMap(value)) return undefined;
  const members = Object.values(value);
  if (members.some((one) => typeof one !== "object" && String(one).endsWith(id))) return value;
  return members.map((one) => mapWith(id, one)).find(Boolean);
}

/**
 * Converts form fields to a nested object, with `a[b]` inside `a`. Amounts become numbers, as a provider would return
 * them.
 */
function nested(fields: Fields): Members {
  const put = (map: unknown, [name, ...rest]: readonly string[], value: unknown): unknown => {
    const members = isMap(map) ? map : {};
    return name === undefined ? value : { ...members, [name]: put(members[name], rest, value) };
  };
  return [...fields.keys()].filter(Boolean).reduce((all, pointer) => {
    const text = fieldText(fields, pointer);
    const isAmount = AMOUNT.test(pointer) && /^\d+$/.test(text ?? "");
    return put(all, stepsOf(pointer), isAmount ? Number(text) : text) as Members;
  }, {});
}
