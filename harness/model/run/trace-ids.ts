/**
 * Detects trace ids in responses by their behaviour, not by their field name. A trace id differs in every response to
 * one operation, and appears in no stored effect. Journeys, operations, and load tests share this rule.
 */

/** The values of one response, by JSON pointer. */
export type ResponseFields = ReadonlyMap<string, string>;

export interface TraceEvidence {
  /** The successful responses to one operation that took effect once. The detection needs at least two. */
  readonly responses: readonly ResponseFields[];
  /** Whether a stored effect contains this value. Stored responses and request logs do not count as effects. */
  namesEffect(value: string, field: string): boolean;
}

/** Lists the fields that hold a trace id. */
export function traceFieldsOf({ responses, namesEffect }: TraceEvidence): readonly string[] {
  const [first, second] = responses;
  if (first === undefined || second === undefined) return [];
  return [...first.keys()].filter((field) => {
    const values = responses.flatMap((one) => one.get(field) ?? []);
    return new Set(values).size === responses.length && !values.some((value) => namesEffect(value, field));
  });
}

/**
 * Whether the setting `volatile` lists this field, or an object that contains it. The setting overrides the automatic
 * detection.
 */
export function isVolatileField(field: string, volatile: readonly string[] = []): boolean {
  return volatile.some((one) => field === one || field.startsWith(`${one}/`));
}

/** Orders JSON pointers so that the id of a response's main object comes first: `/id` before `/user_id` and `/items/0/id`. */
export function byNearness(one: string, other: string): number {
  return one.split("/").length - other.split("/").length || one.length - other.length;
}
