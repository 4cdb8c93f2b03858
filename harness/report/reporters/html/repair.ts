/** Chooses the repair that follows from what the run shows. */
import type { ReportedViolation } from "../../report.ts";
import type { Story } from "../../story.ts";
import { addedHeaders, changedFields, isRounded, wasInterrupted } from "./clues.ts";
import { isCut } from "./headline.ts";
import { jobDefectOf } from "./job-defects.ts";
import * as repairs from "./repairs.ts";
import { REPAIRS, type Repair } from "./repairs.ts";

/** Null for an invariant that this release does not know. */
export function repairOf(violation: ReportedViolation, story: Story | null): Repair | null {
  const ofJob = jobDefectOf(violation);
  if (ofJob !== undefined) return ofJob.repair;
  const byDefault = REPAIRS[violation.invariant] ?? null;
  if (story === null) return byDefault;
  return forDifference(violation, story) ?? forPromise(violation, story) ?? byDefault;
}

/** What the second request changed is the best clue, since a plain retry would have been played more simply. */
function forDifference({ harm, invariant }: ReportedViolation, story: Story): Repair | null {
  const [first, second] = story.requests;
  if (first === undefined || second === undefined) return null;
  if (first.key !== second.key) return forLikeness(story);
  if (second.caller !== first.caller) return repairs.SCOPE;
  const isSecondEffect = harm === "twice" && invariant === "at-most-one-effect";
  if (isSecondEffect && story.hasOtherCredential) return repairs.ACCOUNT;
  const [header] = addedHeaders(first, second);
  if (isSecondEffect && header !== undefined) {
    const likelyCause = `the service obeys the header ${header} of a client`;
    return { ...repairs.HEADER, likelyCause, code: `delete request.headers['${header}']` };
  }
  if (second.body === first.body || isSecondEffect) return null;
  if (changedFields(first, second)?.some(isRounded)) return repairs.EXACT;
  return harm === "lost" ? repairs.FINGERPRINT : null;
}

function forLikeness({ likeness }: Story): Repair | null {
  const found = { case: repairs.FOLDED, suffix: repairs.SUFFIX, end: repairs.CUT };
  return likeness === null ? null : found[likeness];
}

function forPromise(violation: ReportedViolation, story: Story): Repair | null {
  switch (violation.invariant) {
    case "at-most-one-effect":
      return forSecondEffect(violation, story);
    case "consumed-once":
      return story.meeting === "later" ? repairs.REMEMBER : null;
    case "every-key-resolves":
      return forStuckKey(story);
    case "one-downstream-operation":
      return violation.harm !== "twice" && story.charges?.some(isDeclined) ? repairs.DECLINE : forCalls(story);
    case "acknowledged-effect-exists":
      return /processor/.test(violation.actual) ? repairs.ASK : null;
    case "atomic-record-and-effect":
      return violation.actual === "no record" && (violation.key ?? "").length > LONG_KEY ? repairs.CUT : null;
    case "replay-is-identical":
      return forOtherAnswer(violation, story);
    default:
      return null;
  }
}

/** Longer than a UUID and its prefix. Columns for keys often end somewhere above it. */
const LONG_KEY = 64;

function isDeclined({ columns }: { readonly columns: Readonly<Record<string, string>> }): boolean {
  return columns["status"] === "declined";
}

/** What a scenario provokes. Simpler scenarios show the simpler defects, and come first in a report. */
const PROVOKED: Readonly<Record<string, Repair>> = {
  "late-failure": repairs.FREE,
  "reconciler-against-retry": repairs.JOB,
  "changed-fingerprint-algorithm": repairs.VERSIONS,
};

/** Scenarios in which a lease runs out, or a clock is wrong. */
const OF_LEASES = /lease|clock|takeover|zombie|holder/;

function forSecondEffect({ scenario }: ReportedViolation, story: Story): Repair {
  const provoked = PROVOKED[scenario];
  if (provoked !== undefined) return provoked;
  switch (story.meeting) {
    case "takeover":
      return repairs.FENCE;
    case "after-failure":
      return repairs.KEEP;
    case "later":
      return forForgottenKey(story);
    default:
      if (scenario === "retries-after-failure") return repairs.RETAKE;
      if (scenario === "duplicates-at-completion") return repairs.LOOK;
      return OF_LEASES.test(scenario) ? repairs.LEASE : repairs.CLAIM;
  }
}

function forForgottenKey({ requests, faults }: Story): Repair {
  if (faults.some(({ fault }) => /^(store|database)-/.test(fault))) return repairs.DURABLE;
  const isElsewhere = new Set(requests.map(({ replica }) => replica)).size > 1;
  return isElsewhere || faults.some(({ fault }) => /replica|redeploy/.test(fault)) ? repairs.SHARE : repairs.UNSTORED;
}

function forStuckKey(story: Story): Repair {
  const { requests, calls } = story;
  const first = requests[0];
  const status = requests.at(-1)?.answer.status ?? 0;
  if (status === 429) return repairs.THROTTLE;
  if (status >= 500) return calls === null ? repairs.ERRORS : repairs.ASK;
  if (first?.isInvalid) return repairs.REFUSED;
  return wasInterrupted(story) ? repairs.EXPIRE : repairs.RELEASE;
}

/** The processor recognises a repeated call by its key, so a second charge had another one. */
function forCalls({ calls }: Story): Repair | null {
  const keys = new Set((calls ?? []).filter(({ kind }) => kind === "charge").map(({ key }) => key));
  return keys.size > 1 || keys.has(null) ? repairs.ONCE : null;
}

function forOtherAnswer({ message }: ReportedViolation, story: Story): Repair | null {
  if (/in the header/.test(message)) return repairs.HEADERS;
  return isCut(story) ? repairs.WHOLE : null;
}
