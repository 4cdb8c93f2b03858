/** Warns of a service that does not take the decline of a dependency as final. */
import { grouped } from "../../../core/grouped.ts";
import { dependencyCallsOf } from "../../../model/run/calls-of.ts";
import type { History } from "../../../model/run/history.ts";
import { siteOf } from "../../../model/run/outbound.ts";
import { isServerError } from "../../../model/run/responses.ts";

/** More tries than this suggest an endless loop. A normal retry loop gives up earlier. */
const TRIES_PER_ATTEMPT_MAX = 25;

export function declineWarnings(scenarios: readonly History[]): readonly string[] {
  const declines = scenarios.flatMap(declinesIn);
  return [...grouped(declines, ({ site }) => site)].flatMap(([site, all]) => {
    const after = `after ${site} had declined a call,`;
    const endless = all.find(({ again, attempts }) => again > TRIES_PER_ATTEMPT_MAX * attempts.length);
    return [
      ...(all.some(({ attempts }) => attempts.length > 1 && attempts.every(isServerError))
        ? [`${after} every attempt got a 5xx. Clients keep retrying a 5xx, so respond with a 4xx such as 402`]
        : []),
      ...(endless === undefined
        ? []
        : [
            `${after} the service sent it ${endless.again} more times. A decline is final, so end that work as failed. Otherwise it may hold back later work`,
          ]),
    ];
  });
}

/** Finds each operation's declined call. `again` counts the later calls to the same route. */
function declinesIn(history: History) {
  const hasDecline = history.faults.some(({ fault }) => fault === "processor");
  return (hasDecline ? history.operations : []).flatMap(({ reference, attempts }) => {
    const calls = dependencyCallsOf(history, reference);
    const declined = calls.find(({ result }) => result === "declined");
    if (declined === undefined) return [];
    const site = siteOf(declined);
    return { site, attempts, again: calls.filter((one) => one.at > declined.at && siteOf(one) === site).length };
  });
}
