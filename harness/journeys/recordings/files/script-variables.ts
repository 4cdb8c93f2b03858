/** Tracks the variables that a file's scripts set, while its requests are read in order. */
import { isKeyHeader } from "../../../http/samples/key-place.ts";
import type { Recorded } from "../recorded.ts";
import { constantsIn, statementsOf } from "./script-constants.ts";
import { filled, secretsAmong, VARIABLE, type Variables } from "./variables.ts";

export type Fill = (text: string) => string;

interface Scripts {
  readonly before: string;
  readonly after: string;
}

const CHANGES_REQUEST =
  /\brequest\.(?:(?:body|url|method)(?:\.\w+)*(?:\s*\+?=(?!=)|\.(?:update|add\w*|upsert|remove\w*|push)\()|addQueryParams\()/;

export class ScriptVariables {
  readonly secrets: string[] = [];
  readonly #constants = new Map<string, string>();
  readonly #computed = new Set<string>();
  readonly #live: ReadonlySet<string>;

  /** `live` names the variables that any script sets after a response. */
  constructor(live: ReadonlySet<string>) {
    this.#live = live;
  }

  /**
   * Reads one request with `read`, and applies its scripts' variables. `read` returns null for a part of the file that
   * has only scripts.
   */
  request({ before, after }: Scripts, saved: Variables, read: (fill: Fill) => Recorded | null): readonly Recorded[] {
    for (const name of this.#apply(before)) this.#computed.add(name);
    const variables = { ...saved, ...Object.fromEntries(this.#constants) };
    const live = new Set([...this.#live].filter((name) => !this.#constants.has(name)));
    const computed = new Set<string>();
    const request = read((text) => {
      const whole = filled(text, variables, live);
      for (const [, name = ""] of whole.matchAll(VARIABLE))
        if (this.#computed.has(name) && !isKeyHeader(name)) computed.add(name);
      return whole;
    });
    for (const name of this.#apply(after)) this.#computed.delete(name);
    if (request === null) return [];
    const isOpen = [...computed].some((name) => request.request.body === `"{{${name}}}"`);
    const own = request.problem ?? (isOpen ? "its whole body is a variable" : undefined);
    const problem = statementsOf(before).some((one) => CHANGES_REQUEST.test(one))
      ? "its pre-request script changes its body or its URL, and init runs no script: write the result into the request"
      : own && withScriptAdvice(own, [...computed]);
    return [{ ...request, problem, ...(computed.size > 0 && { computed: [...computed] }) }];
  }

  /** Stores the constants that the script sets, and returns the names of the variables that it computes. */
  #apply(script: string): readonly string[] {
    const all = [...constantsIn(script)];
    for (const [name, value] of all) {
      if (value) this.#constants.set(name, value);
      else this.#constants.delete(name);
      if (value) this.secrets.push(...secretsAmong({ [name]: value }));
    }
    return all.flatMap(([name, value]) => (value === undefined ? name : []));
  }
}

export function withScriptAdvice(reason: string, computed: readonly string[] = []): string {
  if (computed.length === 0) return reason;
  const names = computed.map((name) => `{{${name}}}`).join(", ");
  return `${reason}. A pre-request script computes ${names}, and init runs no script: write a value in its place`;
}
