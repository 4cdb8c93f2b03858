/** Builds the tables of keys for one page. If an earlier table explains the same map, a later table refers to it. */
import { type Form, isList } from "../../target-file/schema/form.ts";
import { allowedBy, code, table, text } from "./markdown.ts";

/** Short names for the kinds of values. The long forms from error messages would repeat in dozens of rows. */
const SHORT_NAMES: readonly (readonly [RegExp, string])[] = [
  [/a JSON pointer such as \/amount, or a pattern with one group such as \S+/g, "a pointer"],
  [/a JSON pointer such as \/amount/g, "a JSON pointer"],
  [/a path such as \/orders, without a host, and with %20 for a space/g, "a path"],
  [/a method and a path such as GET \/health/g, "a route"],
  [/a list, each element (?:a )?(text|route|pointer|JSON pointer)$/, "a list of $1s"],
  [/a list(?: of at least 1)?, each element /, "a list, each "],
  [/a (?:whole number|status) from /, ""],
  [/^a map of (?:headers|variables|requests|files|commands|stores|routes)$/, "a map"],
  [/^true or false$/, "boolean"],
  [/^a URL such as .*/, "a URL"],
  [/each a URL such as .*/, "each a URL"],
  [/^a list of states such as .*/, "a list of states"],
  [/(?<=^(?:`[\w-]+` or )*`[\w-]+`) or (?=`)/g, ", "],
];

type Row = readonly string[];

export class KeyTables {
  /** For each key that is explained elsewhere, the text to show as its value. */
  readonly #links: Readonly<Record<string, string>>;
  /** The path under which each map was first explained, keyed by the map's schema. */
  readonly #places = new Map<string, string>();

  constructor(links: Readonly<Record<string, string>>) {
    this.#links = links;
  }

  /** `section` is the key that the table describes. Later tables use it to refer to this table. */
  of(form: Form, section?: string): string {
    return table(["key", "value (default)", "meaning"], this.#rowsOf(form, "", section ? `${section}.` : ""));
  }

  #rowsOf({ properties = {}, required = [] }: Form, path: string, section: string): readonly Row[] {
    return Object.entries(properties).flatMap(([name, inner]): readonly Row[] => {
      const note = required.includes(name) ? " (required)" : defaultOf(inner);
      const row = (value: string): Row => [code(path + name), value + note, text(inner.description ?? "")];
      const link = path === "" ? this.#links[name] : undefined;
      if (link !== undefined) return [row(link)];
      const [suffix, map] = mapIn(inner) ?? [];
      if (map === undefined) return [row(shortName(inner))];
      const keys = JSON.stringify([suffix, map.properties, map.required]);
      const place = this.#places.get(keys);
      if (place !== undefined) return [row(`as ${code(place)}`)];
      this.#places.set(keys, section + path + name);
      return [row(suffix === "[]." ? "a list" : "a map"), ...this.#rowsOf(map, path + name + suffix, section)];
    });
  }
}

/** Finds the map with fixed keys that a value is or contains. `suffix` joins the value's name to those keys. */
function mapIn(form: Form): readonly [suffix: string, map: Form] | undefined {
  const { title, items = {}, additionalProperties: named } = form;
  if (isMap(form)) return [".", form];
  if (title === undefined && !isList(items) && isMap(items)) return ["[].", items];
  return typeof named === "object" && isMap(named) ? [".<name>.", named] : undefined;
}

/** Whether to list the keys of a map. If it has a title and a key without a description, only the title is shown. */
function isMap({ title, properties }: Form): boolean {
  if (properties === undefined) return false;
  return title === undefined || Object.values(properties).every(({ description }) => description !== undefined);
}

function shortName(form: Form): string {
  return SHORT_NAMES.reduce((words, [long, short]) => words.replace(long, short), allowedBy(form));
}

/** Omits an empty default, because it only says that the key is optional. */
function defaultOf(form: Form): string {
  const json = JSON.stringify(form.default);
  return form.default === undefined || ["{}", "[]"].includes(json) ? "" : ` (${code(json)})`;
}
