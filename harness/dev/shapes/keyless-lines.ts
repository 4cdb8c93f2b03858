/** Builds the target file entries for the axis KEYLESS, which adds an action without an idempotency key. */
import { type Axes, keylessOf } from "./axes.ts";

/** The initial stock for the race, in which two buyers want 4 and 3 units. It is enough for one buyer, or for both. */
const STOCK = { forOne: 5, forBoth: 12 };

export function keylessLines(axes: Axes): object {
  const { kind, bothFit } = keylessOf(axes);
  const quantity = kind !== "race" ? 1 : bothFit ? STOCK.forBoth : STOCK.forOne;
  const setup = { bill: { request: { path: "/bills", body: { reference: "${operation}", quantity } }, value: "/id" } };
  if (kind === "click")
    return { operations: { pay: { setup, request: { path: "/bills/${bill}/pay" }, once: "bill" } } };
  if (kind === "run") return { operations: { collect: { setup, request: { path: "/bills/run" }, scheduled: true } } };
  const take = (wanted: number) => ({ request: { path: "/bills/${bill}/take", body: { quantity: wanted } } });
  return {
    operations: { "take-four": take(4), "take-three": take(3) },
    related: { units: { setup, race: ["take-four", "take-three"], winners: bothFit ? 2 : 1 } },
  };
}
