/** Changes one field of a step's request, so that a user can send its used key with another payload. */

import { firstOfEach } from "../../core/grouped.ts";
import { isId } from "../../http/actions/origins.ts";
import { type Slot, withWireSlots } from "../../http/actions/slots.ts";
import { slotsIn } from "../../http/actions/templates.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { DECISIVE } from "../../model/text/amounts.ts";
import type { Change } from "./user.ts";

const NUMBER = /^\d{1,12}(\.\d+)?$/;

/**
 * The names of the body's fields that a load changes, the likeliest first. Another number is usually valid, and another
 * text often is not. So texts count only in a body without numbers.
 */
export function changeableFieldsIn(request: HttpRequest, key: string | undefined): readonly string[] {
  const fields = slotsIn(request).filter(({ kind, name, value }) => kind === "field" && !isId(name) && value !== key);
  const numbers = fields.filter(({ value }) => NUMBER.test(value));
  const rank = ({ name }: Slot): number => Number(!DECISIVE.test(name));
  const chosen = (numbers.length > 0 ? numbers : fields).toSorted((one, other) => rank(one) - rank(other));
  return firstOfEach(chosen, ({ name }) => name).map(({ name }) => name);
}

/** `onChange` gets the new value of the field. */
export function withChanged(field: string, onChange?: (value: string) => void): Change {
  return (request) => {
    const wire = { ...request, headers: Object.entries(request.headers) };
    const { body } = withWireSlots(wire, ({ kind, name, value }) => {
      if (kind !== "field" || name !== field) return undefined;
      const changed = NUMBER.test(value) ? String(Math.floor(Number(value)) + 1) : `${value}x`;
      onChange?.(changed);
      return changed;
    });
    return { ...request, body };
  };
}
