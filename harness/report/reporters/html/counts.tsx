/** Shows the promised number of effects beside the number that was found. */

import type { VNode } from "preact";
import { truncated } from "../../../core/truncated.ts";
import type { Excerpt, ExcerptEffect } from "../../failures/excerpt.ts";
import type { ReportedViolation } from "../../report.ts";
import { counted } from "../counted.ts";
import { promisedFound } from "./failures/promised-found.ts";
import { Facts } from "./lists.tsx";
import { MarkShape } from "./marks.tsx";
import { pluralOf, storedOf } from "./nouns.ts";

/** The maximum number of diamond symbols, so that a reader can count them at a glance. */
const MARKS_MAX = 5;
const WORDS_MAX = 90;

export function Counts({ violation, excerpt }: { violation: ReportedViolation; excerpt: Excerpt | null }): VNode {
  const effects = excerpt === null || violation.action || violation.route ? [] : countedIn(violation, excerpt);
  if (excerpt === null || violation.harm !== "twice" || effects.length < 2)
    return <Words violation={violation} excerpt={excerpt} />;
  const { route } = excerpt;
  const thing = nounOf(violation, excerpt);
  const place = thing === "charge" && excerpt.charges !== null ? "At the processor" : "Found";
  return (
    <dl class="count">
      <dt>Promised</dt>
      <dd>
        <Diamonds count={route?.allowed ?? 1} />
      </dd>
      <dd>{`at most ${counted(route?.allowed ?? 1, thing)}`}</dd>
      <dt>{route === undefined ? place : `At ${route.dependency}`}</dt>
      <dd>
        <Diamonds count={effects.length} />
      </dd>
      <dd>
        <strong>{`${effects === excerpt.effects ? excerpt.effectCount : (route?.effects ?? effects.length)} ${pluralOf(thing)}`}</strong>
      </dd>
    </dl>
  );
}

/** The effects that this violation is about: those at a provider, or those that the service stored. */
function countedIn({ invariant }: ReportedViolation, { charges, effects }: Excerpt): readonly ExcerptEffect[] {
  const isCharged = /downstream|reexecution/.test(invariant) && charges !== null;
  return (isCharged ? charges : effects) ?? [];
}

/** The noun for one effect of this violation. */
function nounOf(violation: ReportedViolation, excerpt: Excerpt): string {
  return excerpt.route?.noun ?? (countedIn(violation, excerpt) === excerpt.charges ? "charge" : storedOf(excerpt));
}

function Words({ violation, excerpt }: { violation: ReportedViolation; excerpt: Excerpt | null }): VNode {
  const { promised, found } = promisedFound(violation, excerpt);
  return (
    <Facts
      facts={{ Promised: truncated(promised, WORDS_MAX), Found: <strong>{truncated(found, WORDS_MAX)}</strong> }}
    />
  );
}

function Diamonds({ count }: { count: number }): VNode {
  const shown = Math.min(count, MARKS_MAX);
  return (
    <svg viewBox={`-12 -12 ${28 * shown} 24`} width={23 * shown} height={20} aria-hidden="true">
      {Array.from({ length: shown }, (_, index) => (
        <MarkShape key={index} kind={index === 0 ? "effect" : "excess"} x={28 * index} y={0} />
      ))}
    </svg>
  );
}
