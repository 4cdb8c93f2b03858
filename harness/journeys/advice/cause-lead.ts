/**
 * The report groups failures that have the same cause. This file chooses the failure that the report shows for a group,
 * and attaches the suggested fix for the whole group to it.
 */

import { grouped } from "../../core/grouped.ts";
import type { ReportedViolation } from "../../report/report.ts";
import { severityOf } from "../../report/reported-route.ts";
import { transactionOf } from "./repairs/key-layer.ts";
import type { Repair } from "./repairs/seen.ts";
import { isFurtherStep, type Listed } from "./same-cause.ts";

type Members = readonly [Listed, ...Listed[]];

/**
 * Moves a group's worst failure to the front. The report takes its headline, harm, trace, and script from the first
 * failure. `members` must start with the failure that has the most complete suggested fix.
 */
export function ledByWorst(members: Members): Members {
  const byRepair = ledByRepair(members);
  const worst = byRepair.reduce((best, one) => (severityOf(one.route) < severityOf(best.route) ? one : best));
  const { advice, route: repaired } = withFurtherSteps(byRepair).reported;
  const route = worst.reported.route && {
    ...worst.reported.route,
    ...(repaired?.atFault && { atFault: repaired.atFault }),
    ...(repaired?.source && { source: repaired.source }),
  };
  const reported = { ...worst.reported, ...(advice && route && { advice, route }) };
  return [{ ...worst, reported }, ...byRepair.filter((one) => one !== worst)];
}

/**
 * Among the failures with the same suggested fix as `members[0]`, moves the most severe one to the front.
 * In a tie, it prefers one with a known source line.
 */
function ledByRepair(members: Members): Members {
  const costOf = ({ route, reported }: Listed): number =>
    2 * severityOf(route) + Number(reported.route?.source === undefined);
  const lead = members
    .filter(
      ({ repair }) => repair?.id === members[0].repair?.id && repair?.isWholeClaim === members[0].repair?.isWholeClaim,
    )
    .reduce((best, one) => (costOf(one) < costOf(best) ? one : best));
  return [lead, ...members.filter((one) => one !== lead)];
}

/**
 * If the suggested fix for the first failure rewrites the handling of idempotency keys, this extends that fix with the
 * steps that the group's other failures need. One piece of advice then covers the whole group.
 */
function withFurtherSteps([lead, ...others]: Members): Listed {
  const { repair } = lead;
  if (!repair?.isWholeClaim) return lead;
  const kinds = [...grouped(others, (one) => one.repair?.id)].flatMap(([id, [one]]) => (id === repair.id ? [] : one));
  const steps = kinds.flatMap((one) => (one.repair && isFurtherStep(one.repair) ? one.repair.text : []));
  const routes = [
    ...grouped(
      others.filter((one) => one.route.name !== lead.route.name),
      ({ route }) => route.name,
    ),
  ];
  const text = [
    repair.text,
    ...steps,
    ...routes.flatMap(([name, [one]]) =>
      transactionOf(one) === transactionOf(lead) ? [] : `For ${name}, use ${transactionOf(one)}.`,
    ),
  ].join("\n");
  return { ...lead, reported: { ...lead.reported, advice: adviceOf({ ...repair, text }) } };
}

export function adviceOf({ id, title, text, facts, about }: Repair): ReportedViolation["advice"] {
  const steps = text.split("\n");
  return {
    id,
    title,
    text: steps.join(" "),
    ...(steps.length > 1 && { steps }),
    facts,
    code: "",
    ...(about?.source && { source: [...about.source] }),
  };
}
