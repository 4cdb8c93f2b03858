/** Turns an API's idempotency contract into advice for its clients, with one statement per promise. */

import { counted } from "../../core/counted.ts";
import { mapValues } from "../../core/map-values.ts";
import type { InvariantId } from "../../model/run/invariant.ts";
import { type Contract, patternsText, type ResponsePattern, type Storage } from "../../model/target/contract.ts";
import type { Harm } from "../../model/target/harm.ts";
import type { TargetFile } from "../../model/target/target.ts";

export interface Advice {
  /** The statement, in Markdown. */
  readonly text: string;
  /** A run verifies the statement if all of these invariants held, and one of the scenarios passed. */
  readonly invariants?: readonly InvariantId[];
  readonly scenarios?: readonly string[];
  /** The kind of harm that this statement says never happens. The statement fails if the run found that harm. */
  readonly denies?: Harm;
  /** The statement is not marked as verified if the run found one of these harms, or has an open question about one. */
  readonly doubts?: readonly Harm[];
}

/** An entry is false if the contract does not make that promise. */
type Statements = readonly (Advice | false)[];

/** The statements, by the title of their section. */
export function adviceOn(
  { limits = [], operations }: Pick<TargetFile, "limits" | "operations">,
  contract: Contract,
): Readonly<Record<string, readonly Advice[]>> {
  const lines = Object.values(operations).map(({ request }) =>
    code(`${request.method} ${request.path.replace(/\?.*/, "").replaceAll("${", "{")}`),
  );
  const sections: Readonly<Record<string, Statements>> = {
    "Send a key": [
      lines.length > 0 && { text: `This page is about ${[...new Set(lines)].join(", ")}.` },
      ...ofKeys(contract),
    ],
    "When to retry": ofRetries(contract),
    "What a used key gets": [...ofReplays(contract), ...ofErrors(contract)],
    "How long a key is kept": ofTime(contract),
    "Known limits": limits.map(({ says, source }) => ({ text: `${plain(says)} (${plain(source)})` })),
  };
  return mapValues(sections, (all) => all.filter((one) => one !== false));
}

/** The harms that can contradict a statement, by the invariant that checks it. */
const DOUBTS: Partial<Record<InvariantId, readonly Harm[]>> = {
  "scopes-are-isolated": ["wrong-answer"],
  "no-replay-across-mismatch": ["wrong-answer"],
  "duplicates-get-a-promised-answer": ["twice", "stuck"],
  "conflict-only-while-in-flight": ["stuck"],
  "every-key-resolves": ["stuck", "fails-for-good"],
  "replay-is-identical": ["twice", "wrong-answer", "fails-for-good"],
  "error-policy-is-kept": ["lost", "stuck", "fails-for-good"],
};

function checked(text: string, invariant: InvariantId, ...scenarios: readonly string[]): Advice {
  return { text, invariants: [invariant], scenarios, doubts: DOUBTS[invariant] ?? [] };
}

function ofKeys({ key: { placement, maxLength, format, missing, malformed }, scope }: Contract): Statements {
  const place =
    "header" in placement
      ? `in the header ${code(placement.header)}${placement.quoted ? " in double quotes" : ""}`
      : "body" in placement
        ? `in the body, at ${code(placement.body)}`
        : "in the path";
  const length = maxLength === "undocumented" || format === "uuid" ? "" : `, with at most ${maxLength} characters`;
  const kind = maxLength !== "undocumented" && maxLength < 36 ? "" : " (a UUID)";
  return [
    {
      text: `Make one random key${kind} for each operation, and send it ${place}${length}. Store the key before the first request, so that a restart of your program does not lose it.`,
    },
    missing === "executes" && { text: "A request without a key is executed each time that it arrives." },
    Array.isArray(missing) &&
      checked(
        `A request without a key is refused with ${responsesText(missing)}.`,
        "missing-key-is-rejected",
        "missing-key",
      ),
    Array.isArray(malformed) &&
      checked(
        `A malformed key is refused with ${responsesText(malformed)}.`,
        "malformed-key-is-rejected",
        "malformed-keys",
      ),
    String(scope.caller) === "separate" &&
      checked(
        "Keys belong to your account. Those of other accounts do not collide with yours.",
        "scopes-are-isolated",
        "same-key-other-caller",
      ),
  ];
}

function ofRetries({ inFlight: { answers, retryAfter }, leaseMs }: Contract): Statements {
  const inFlight = ["duplicates-against-slow-handler", "retry-while-in-flight"];
  const isRefused = answers !== "undocumented" && answers.length > 0;
  return [
    {
      text: "After a timeout, a lost connection, a 429, or a 5xx, send the same request again with the same key. A new key could execute the operation twice.",
    },
    {
      text: "Use exponential backoff with jitter: wait a random time of up to 1 s, then up to 2 s, 4 s, and so on, and at most 30 s. If the response has `Retry-After`, wait at least that long.",
    },
    answers.length === 0 &&
      checked(
        "While the first request is in progress, a retry waits for its response.",
        "duplicates-get-a-promised-answer",
        ...inFlight,
      ),
    isRefused &&
      checked(
        `${responsesText(answers)} means that the first request is still in progress. This conflict is retryable: wait, and send the same request again.`,
        "conflict-only-while-in-flight",
        "duplicates-at-once",
        ...inFlight,
      ),
    isRefused &&
      retryAfter === "required" &&
      checked("That response always has `Retry-After`.", "conflict-invites-retry", "duplicates-at-once", ...inFlight),
    leaseMs !== "undocumented" &&
      checked(
        `If a server fails during your request, the key stays in progress for at most ${spanText(leaseMs)}. Keep retrying for longer than that.`,
        "every-key-resolves",
        "holder-killed",
        "expired-lease",
      ),
  ];
}

function ofReplays({ replay: { body, marker, statuses }, fingerprint, mismatch, inFlight }: Contract): Statements {
  const status = statuses.length === 0 ? "" : `, possibly with the status ${statuses.join(" or ")}`;
  const isCompared = mismatch !== "undocumented" && fingerprint !== "none";
  const conflicts = inFlight.answers === "undocumented" ? [] : inFlight.answers.map((one) => patternsText([one]));
  const isAmbiguous = isCompared && mismatch.some((one) => conflicts.includes(patternsText([one])));
  return [
    {
      ...checked("A retry never executes the operation again.", "at-most-one-effect", "duplicates-at-once"),
      denies: "twice",
    },
    checked(
      `It gets the ${body === "verbatim" ? "first response" : "present state of the operation"}${status}.`,
      "replay-is-identical",
      "retry-after-answer",
    ),
    marker !== null &&
      checked(
        `That response has the header ${code(`${marker.header}: ${marker.value}`)}.`,
        "replay-is-marked",
        "retry-after-answer",
      ),
    fingerprint === "canonical" &&
      checked(
        "The order of fields and the spaces between them do not matter.",
        "equal-requests-replay",
        "equal-spellings",
      ),
    fingerprint === "raw" && {
      text: "Send the same bytes with each retry: with the fields in a different order, it is a different request.",
    },
    fingerprint === "none" && {
      text: "Payloads are not compared. Another request with a used key gets the first response, and is not executed.",
    },
    isCompared &&
      checked(
        `${responsesText(mismatch)} means that the key belongs to another request. Do not retry: find out why your program used it twice.`,
        "no-replay-across-mismatch",
        "other-payload-after-completion",
      ),
    isAmbiguous && {
      text: "The retryable conflict has this status too. Retry only if your request is the same as the first one with this key.",
    },
  ];
}

function ofErrors({ stored }: Contract): Statements {
  const after = (
    storage: Storage,
    scenario: string,
    error: string,
    texts: Readonly<Record<string, string>>,
  ): Advice | false => {
    const text = texts[String(storage)];
    return text !== undefined && checked(`After ${error}, ${text}.`, "error-policy-is-kept", scenario);
  };
  return [
    after(stored.validation, "validation-error", "a request was refused as invalid", {
      released: "the corrected one may have the same key",
      stored: "the corrected one needs a new key",
    }),
    after(stored.failedBeforeEffect, "failure-before-effect", "a 5xx that came before any effect", {
      released: "a retry executes the operation",
      stored: "a retry gets the same error. Ask whether the operation exists before you use a new key",
    }),
    after(stored.declined, "declined-charge", "a declined payment", {
      released: "a retry tries the payment again",
      stored: "a retry gets the same response. Another try needs a new key",
    }),
  ];
}

function ofTime({ retentionMs, afterRetention }: Contract): Statements {
  if (retentionMs === "undocumented")
    return [{ text: "The API promises no retention window. Before a late retry, ask whether the operation exists." }];
  const later = String(afterRetention) === "refused" ? "is refused" : "may execute the operation again";
  return [
    checked(
      `A key is kept for ${spanText(retentionMs)}. A retry after this retention window ${later}: ask first whether the operation exists.`,
      "retention-is-kept",
      "expired-retention",
    ),
  ];
}

const UNITS = Object.entries({ day: 86_400_000, hour: 3_600_000, minute: 60_000, second: 1_000 });

/** Formats a duration without rounding. One day is written as 24 hours, as API providers do. */
function spanText(ms: number): string {
  const [unit, size] = UNITS.find(([name, one]) => ms % one === 0 && (name !== "day" || ms > one)) ?? ["second", 1_000];
  return counted(ms / size, unit);
}

function responsesText(responses: readonly ResponsePattern[]): string {
  return plain(patternsText(responses));
}

/** Escapes text from the target file, so that it is not read as Markdown. */
export function plain(text: string): string {
  return text.replaceAll(/\s+/g, " ").replaceAll(/[\\`*_[\]<>&#~|]/g, "\\$&");
}

function code(text: string): string {
  const line = text.replaceAll(/\s+/g, " ");
  const fence = "`".repeat(Math.max(0, ...(line.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  return fence.length === 1 ? `\`${line}\`` : `${fence} ${line} ${fence}`;
}
