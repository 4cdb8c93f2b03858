/** Which requests a service takes for the same operation. An experiment measures that for each route. */
import type { StateChange } from "./state-changes.ts";
import { senseOfColumn } from "./usual-names.ts";

export interface RouteIdentity {
  /** The parts whose change makes the request run again, such as "user" or "`nonce`". */
  readonly parts: string[];
  /** The parts for which the experiment found no other valid value, or had no tries left. */
  readonly unknown: string[];
  /** The fields whose change gets a success without an effect, although no idempotency key says "the same". */
  readonly ignored?: string[];
  /** What a request gets that has the header of its idempotency key twice. */
  readonly headerTwice?: string;
}

/** The suffixes for the names of copied requests. Files of known failures store them, so the wording must never change. */
export const FORMS = {
  withoutKey: "without a key",
  otherOperation: "as a different operation",
  headerTwice: "with its key's header twice",
  redelivery: "as a new delivery",
} as const;

/** The form of the copied request that a trial sends, if it has one of `FORMS`. */
export function formIn({ sent }: { readonly sent: readonly string[] }): keyof typeof FORMS | undefined {
  const forms = Object.keys(FORMS) as (keyof typeof FORMS)[];
  return forms.find((form) => sent.some((member) => member.endsWith(FORMS[form])));
}

/** The columns over which two operations may conflict, such as `wallets.balance`. Times and versions are left out. */
export function updatedColumns(changes: readonly StateChange[]): readonly string[] {
  return changes.flatMap(({ place, was = {}, expires }) =>
    Object.keys(was).flatMap((column) =>
      expires || senseOfColumn(column) === "bookkeeping" ? [] : `${place}.${column}`,
    ),
  );
}
