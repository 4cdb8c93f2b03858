/** The words for a step. Each mark has a sign and a word, so that the page needs no colour. */
import type { ReportedStep } from "../../../reported-objects.ts";
import { wasText } from "../../state-lines.ts";

const MARK_WORDS = { failed: "✗ failure", asked: "? question", new: "+ new" };

export type Mark = keyof typeof MARK_WORDS;

export function markOf({ mark, was }: ReportedStep): Mark | undefined {
  return mark ?? (was && "new");
}

/** Such as `✗ failure: refused in the snapshot`. */
export function markText(step: ReportedStep): string | undefined {
  const mark = markOf(step);
  return mark && [MARK_WORDS[mark], wasText(step)].filter(Boolean).join(": ");
}

export function bookingTexts({ bookings }: ReportedStep): readonly string[] {
  return bookings.map(({ site, amount, isCall }) => {
    if (amount === undefined) return isCall ? `calls ${site}` : site;
    // The difference of two stored decimals has rounding noise.
    const number = String(Number.isInteger(amount) ? amount : Number(amount.toPrecision(12))).replace("-", "−");
    return isCall ? `calls ${site}: ${number}` : `${site} ${amount > 0 ? "+" : ""}${number}`;
  });
}
