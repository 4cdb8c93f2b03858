/**
 * Tells trace ids from results by evidence, and not by name. A value that changes in each response to one operation,
 * and that names no stored effect, only identifies the attempt. Journeys, operations, and loads share this rule.
 */

/** The values of one response, by JSON pointer. */
export type ResponseFields = ReadonlyMap<string, string>;

export interface TraceEvidence {
  /** The successful responses to one operation that took effect once. Fewer than two prove nothing. */
  readonly responses: readonly ResponseFields[];
  /** Whether a stored effect has this value. A stored response or a request log is no effect. */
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

/** Whether the setting `volatile` names this field, or an object that contains it. The setting outranks all evidence. */
export function isVolatileField(field: string, volatile: readonly string[] = []): boolean {
  return volatile.some((one) => field === one || field.startsWith(`${one}/`));
}

/** Orders JSON pointers so that the id of a response's main object comes first: `/id` before `/user_id` and `/items/0/id`. */
export function byNearness(one: string, other: string): number {
  return one.split("/").length - other.split("/").length || one.length - other.length;
}
