/** Finds the amounts and currencies in a recorded response. The response to a retry must repeat them unchanged. */

import { fieldsOf } from "../../actions/request/exact-request.ts";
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

/** A number counts as an amount if the request sent it or stored it in a column, or if its field is named like a quantity. */
export function amountFieldsOf(
  request: HttpRequest,
  { body }: Responded,
  changes: readonly StateChange[],
): readonly string[] {
  const sent = [...fieldsOf(request)];
  const stored = changes.flatMap(({ cells }) => Object.entries(cells).filter(([column]) => !column.includes("/")));
  const known = new Set([...sent, ...stored].map(([, value]) => Math.abs(Number(value))));
  const isAmount = (field: string, value: string): boolean => {
    const isEcho = sent.some(([name, other]) => field.endsWith(name) && other === value);
    if (!isNumeric(value)) return isEcho && CURRENCY.test(value);

    const size = Math.abs(Number(value));
    return isEcho || isNamedAsQuantity(field) || (size > SMALL_NUMBER_MAX && known.has(size) && !NO_AMOUNT.test(value));
  };
  return [...bodyFields(wholeText(body) ?? body.text, "")]
    .flatMap(([field, value]) => (!ID_FIELD.test(field) && isAmount(field, value.replaceAll('"', "")) ? field : []))
    .slice(0, FIELDS_MAX);
}
