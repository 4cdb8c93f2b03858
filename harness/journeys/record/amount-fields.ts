/** Finds the amounts and currencies in a recorded response. The response to a retry must repeat them unchanged. */

import { fieldsOf } from "../../http/actions/request/exact-request.ts";
import { bodyFields } from "../../model/client/request-fields.ts";
import { wholeText } from "../../model/run/response-values.ts";
import { isNumeric, type StateChange } from "../../model/run/state-changes.ts";
import { SMALL_NUMBER_MAX } from "../../model/run/tolerances.ts";
import { isNamedAsQuantity } from "../../model/run/usual-names.ts";
import type { HttpRequest, Responded } from "../../model/target/operation.ts";
import { ID_FIELD } from "../play/responses/readings.ts";

const FIELDS_MAX = 24;
const CURRENCY = /^[a-z]{3}$/i;
/** Matches numbers that are more likely an HTTP status or a Unix timestamp than an amount. */
const NO_AMOUNT = /^(20\d|\d{10,}(\.\d+)?)$/;

/**
 * Any larger number counts, because an amount may be computed. A small one may be a state or a count of tries, so it
 * counts only if the request sent it, has moved a stored number to it, or names it like a quantity.
 */
export function amountFieldsOf(
  request: HttpRequest,
  { body }: Responded,
  changes: readonly StateChange[],
): readonly string[] {
  const sent = [...fieldsOf(request)];
  const sizes = new Set(sent.map(([, value]) => Math.abs(Number(value))));
  const sums = changes.flatMap(({ cells, was = {} }) =>
    Object.keys(was).flatMap((column) => {
      const step = Number(cells[column]) - Number(was[column] ?? Number.NaN);
      return step !== 1 && isNumeric(was[column]) && sizes.has(Math.abs(step)) ? Number(cells[column]) : [];
    }),
  );
  const isAmount = (field: string, value: string): boolean => {
    const isEcho = sent.some(([name, other]) => field.endsWith(name) && other === value);
    if (!isNumeric(value)) return isEcho && CURRENCY.test(value);

    const isLarge = Math.abs(Number(value)) > SMALL_NUMBER_MAX || value.includes(".");
    return isEcho || isNamedAsQuantity(field) || sums.includes(Number(value)) || (isLarge && !NO_AMOUNT.test(value));
  };
  return [...bodyFields(wholeText(body) ?? body.text, "")]
    .flatMap(([field, value]) => (!ID_FIELD.test(field) && isAmount(field, value.replaceAll('"', "")) ? field : []))
    .slice(0, FIELDS_MAX);
}
