/** Formats the attempts and faults of one idempotency key as a short timeline. */

import type { History, Recorded } from "../../model/run/history.ts";
import { hasResponse } from "../../model/run/responses.ts";
import { faultsOf } from "./situation-of.ts";

const ATTEMPTS_SHOWN_MAX = 6;

/** Lists attempts and faults by start time. Of many attempts, it keeps the first and those that prove the symptom. */
export function stepsOf(
  history: History,
  attempts: readonly Recorded[],
  witnesses: readonly string[],
): readonly string[] {
  const proving = attempts.filter(({ attempt }, index) => index === 0 || witnesses.includes(attempt.id));
  const kept = attempts.length > ATTEMPTS_SHOWN_MAX ? proving : attempts;
  const shown = kept.length > ATTEMPTS_SHOWN_MAX ? [...kept.slice(0, ATTEMPTS_SHOWN_MAX - 1), ...kept.slice(-1)] : kept;
  const startedAt = attempts[0]?.invokedAt ?? 0;
  const ms = (micros: number): string => `${Math.max(0, Math.round((micros - startedAt) / 1000))} ms`;
  const lines = [
    ...shown.map((one) => ({
      at: one.invokedAt,
      text: `${requestWords(one, attempts[0])}: ${outcomeWords(one)} at ${ms(one.completedAt)}`,
    })),
    ...faultsOf(history, attempts).map(({ firedAt, fault, phase, link, replica }) => {
      const place = [
        phase && `at ${phase}`,
        link && `on the ${link} link`,
        replica !== null && `on replica ${replica}`,
      ];
      return { at: firedAt, text: ["fault:", fault, ...place.filter(Boolean)].join(" ") };
    }),
  ];
  const others = attempts.length - shown.length;
  return [
    ...lines.sort((one, other) => one.at - other.at).map(({ at, text }) => `${ms(at)}: ${text}`),
    ...(others > 0 ? [`other attempts with this key: ${others}`] : []),
  ];
}

function requestWords({ attempt }: Recorded, first: Recorded | undefined): string {
  const what =
    attempt.fingerprint !== first?.attempt.fingerprint && attempt.caller === first?.attempt.caller
      ? "another payload"
      : "the request";
  return `${attempt.caller} sends ${what} to replica ${attempt.replica}`;
}

function outcomeWords(recorded: Recorded): string {
  return hasResponse(recorded) ? String(recorded.outcome.status) : "no response";
}
