/** Made-up results of the search for states, for tests of reports. */
import type { ObjectState, ObjectStates, StateStep } from "../../model/run/object-states.ts";
import type { Report } from "../../report/report.ts";
import { reportOfRoutes } from "./route-sketch.ts";

const BOOKINGS: Readonly<Record<string, StateStep["bookings"]>> = {
  charge: [{ site: "POST /charges at bank", amount: 90, isCall: true }],
  "pay from wallet": [{ site: "wallets.balance", amount: -90 }],
  ship: [{ site: "products.stock", amount: -1 }],
  cancel: [],
  refund: [
    { site: "refunds.amount", amount: 60 },
    { site: "POST /refunds at bank", amount: 60, isCall: true },
  ],
};

export function stepOf(name: string, more: Partial<StateStep> = {}): StateStep {
  const bookings = more.outcome ? [] : (BOOKINGS[name] ?? []);
  return { name, route: `POST /${name}`, outcome: bookings.length > 0 ? "books" : "runs", bookings, ...more };
}

export function objectOf(object: string, states: readonly ObjectState[]): ObjectStates {
  return { object, states, requests: 45, ms: 900 };
}

/** An order with nine states. It refuses a second refund, unless the test describes one. */
export function orderStates(secondRefund: Partial<StateStep> = { outcome: "refused" }): ObjectStates {
  const state = (after: string[], status: string, steps: Record<string, Partial<StateStep>> = {}): ObjectState => ({
    after,
    values: after.length === 0 ? [] : [`status: ${status}`],
    steps: Object.keys(BOOKINGS).map((name) => stepOf(name, steps[name] ?? { outcome: "refused" })),
  });
  return objectOf("orders", [
    state([], "open", { charge: { to: 1 }, "pay from wallet": { to: 2 }, cancel: { to: 3 } }),
    state(["charge"], "paid", { ship: { to: 4 }, cancel: { to: 5 } }),
    state(["pay from wallet"], "paid", { ship: { to: 6 }, cancel: { to: 7 } }),
    state(["cancel"], "cancelled", { cancel: { outcome: "ignored" } }),
    state(["charge", "ship"], "shipped", { refund: { to: 8 } }),
    state(["charge", "cancel"], "cancelled"),
    state(["pay from wallet", "ship"], "shipped"),
    state(["pay from wallet", "cancel"], "cancelled"),
    state(["charge", "ship", "refund"], "shipped", { refund: secondRefund }),
  ]);
}

/** Twelve steps take effect in each state, with cycles, self-loops, and open ends. One fails in the last state. */
export function tangledStates(object: string, count: number): ObjectStates {
  const names = [...Object.keys(BOOKINGS), "hold", "resume", "renew", "rename", "split", "close", "reopen"];
  const wayTo = (at: number): string[] =>
    at === 0 ? [] : [...wayTo(Math.floor((at - 1) / 3)), names[(at - 1) % 3] ?? ""];
  const states = Array.from({ length: count }, (_, at) => ({
    after: wayTo(at),
    values: [`phase: ${at}`],
    steps: names.map((name, index) => {
      const to = index < 3 ? 3 * at + index + 1 : (at * index) % (at + 1);
      return stepOf(name, {
        ...(to < count && { to }),
        ...(at === count - 1 && name === "refund" && { mark: "failed" }),
      });
    }),
  }));
  return objectOf(object, states);
}

/** Each object belongs to a route of its own. */
export function reportOfObjects(...objects: readonly ObjectStates[]): Report {
  return reportOfRoutes(objects.map((one, index) => ({ route: `POST /route-${index}`, objects: [one] })));
}
