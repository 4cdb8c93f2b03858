/**
 * Adds a report note about server errors that only concurrent requests got. These errors do not change the group's
 * verdict.
 */
import { counted } from "../../../core/counted.ts";
import { excerpt } from "../../../model/target/operation.ts";

interface Played {
  readonly plan: { readonly kind: string };
  readonly errors: readonly { readonly status: number; readonly body: { readonly text: string } }[];
}

/** Ignores errors in interleavings, because holding statements can itself cause a timeout. */
export function errorsOfBursts(trials: readonly Played[]): readonly string[] {
  const errorsIn = (...kinds: readonly string[]) =>
    trials.flatMap(({ plan, errors }) => (kinds.includes(plan.kind) ? errors : []));
  const inTurn = new Set(errorsIn("clean", "repeat", "order").map(({ status }) => status));
  const errors = errorsIn("at-once").filter(({ status }) => !inTurn.has(status));
  const [first] = errors;
  if (first === undefined) return [];
  const [, text = first.body.text] = /<title>([^<]*)/i.exec(first.body.text) ?? [];
  const example = `${first.status} ${excerpt(text.replaceAll(/\s+/g, " ").trim())}`.trim();
  return [
    `requests that came at once got ${counted(errors.length, "server error")} without a fault, such as ${example}. Only their effects were judged: the log of the service may have the cause`,
  ];
}
