/** Short words for times, statuses, requests, and faults. */

import { addedHeaders, changedFields } from "../../request-difference.ts";
import type { Story, StoryFault, StoryRequest } from "../../story.ts";

export function durationText(micros: number): string {
  const ms = micros / 1_000;
  if (ms < 1) return `${Math.round(micros)} µs`;
  return ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}

const STATUSES: Readonly<Record<number, string>> = {
  200: "OK",
  201: "Created",
  202: "Accepted",
  204: "No Content",
  400: "Bad Request",
  401: "Unauthorized",
  402: "Payment Required",
  403: "Forbidden",
  404: "Not Found",
  409: "Conflict",
  422: "Unprocessable",
  425: "Too Early",
  429: "Too Many Requests",
  500: "Server Error",
  502: "Bad Gateway",
  503: "Unavailable",
  504: "Gateway Timeout",
};

export function responseText({ answer: { status, words } }: StoryRequest): string {
  return status === null ? (words.split(":")[0] ?? words) : statusText(status);
}

export function statusText(status: number): string {
  return `${status} ${STATUSES[status] ?? ""}`.trim();
}

const NO_RESPONSE: Readonly<Record<string, string>> = {
  aborted: "client hung up",
  timeout: "client gave up",
  reset: "connection reset",
  closed: "connection closed",
  truncated: "response cut off",
  open: "still open at the end",
};

/** The text below the response: how long it took, or why there is none. */
export function responseDetail({ answer: { status, words }, invokedAt, completedAt }: StoryRequest): string {
  const after = completedAt === null ? "" : `after ${durationText(completedAt - invokedAt)}`;
  if (status !== null) return after;
  const reason = words.split(": ")[1] ?? "";
  return `${NO_RESPONSE[reason] ?? reason} ${after}`.trim();
}

/** Requests are A, B, C by arrival, since "request 2, order 8" invites mistakes. */
export function letterOf(index: number): string {
  return String.fromCharCode(65 + index);
}

/** How a request differs from the first one, and when it came. */
export function relationOf(request: StoryRequest, story: Story): string {
  const { requests, likeness } = story;
  const [first] = requests;
  if (first === undefined) return "";
  const what = `${request.method} ${request.path}`;
  if (likeness !== null) return `key ${endOf(request.key ?? "")}`;
  if (first === request) {
    const hasOthers = requests.some(({ caller }) => caller !== first.caller);
    return hasOthers ? `${what}, from ${capitalized(first.caller)}` : what;
  }
  const later = `${durationText(request.invokedAt - first.invokedAt)} later`;
  if (request.key !== first.key) return `${story.isMessage ? "another message" : "another key"}, ${later}`;
  if (request.caller !== first.caller) return `same key, from ${capitalized(request.caller)}`;
  if (request.path !== first.path) return `same key, to ${request.path}`;
  const change = changeOf(first, request, story);
  if (change !== null) return `same key, ${change}, ${later}`;
  return `${requests.length > 2 ? "same as A" : "same request"}, ${later}`;
}

function changeOf(first: StoryRequest, request: StoryRequest, { hasOtherCredential }: Story): string | null {
  if (request.body !== first.body) {
    const [field, ...others] = changedFields(first, request) ?? [];
    return field === undefined || others.length > 0 ? "other body" : `other ${field.name}`;
  }
  if (hasOtherCredential) return "other token";
  const [header] = addedHeaders(first, request);
  return header === undefined ? null : `with ${header}`;
}

/** Keys that are alike differ at their end. */
const KEY_CHARACTERS = 24;

function endOf(key: string): string {
  return key.length <= KEY_CHARACTERS ? key : `…${key.slice(1 - KEY_CHARACTERS)}`;
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

const FAULTS: Readonly<Record<string, string>> = {
  delay: "the request is held back",
  throw: "an error in the middle of a request",
  hang: "the request hangs",
  processor: "the processor declines, fails, or responds late",
  "pause-replica": "the process is paused",
  "kill-replica": "the process is killed",
  "slow-commit": "the request's commit is slow",
  "commit-refused": "the store refuses the request's commit",
  "slow-worker": "a worker is held after it has found the job",
  "worker-error": "a statement of the worker fails",
  "kill-worker": "the worker is killed",
  "pause-worker": "the worker is paused",
  "stop-replica": "the process is stopped",
  redeploy: "another version is deployed",
  "skewed-clock": "the clock is a day ahead",
  "write-refused": "the database refuses a write",
  "sessions-ended": "database sessions end",
  "database-crash": "the database crashes",
  "store-evicts": "the store removes keys early",
  "store-restarts": "the store restarts",
  "store-fails-over": "the store fails over to its replica",
  "serialization-failure": "a serialization failure",
  deadlock: "a deadlock",
  "statement-timeout": "a statement times out",
  "connections-exhausted": "no database connection is left",
  latency: "the network is slow",
  bandwidth: "the network is slow",
  slicer: "the network sends small pieces",
  "slow-close": "connections close late",
  "reset-before-arrival": "the connection is reset before the request arrives",
  "reset-after-execution": "the connection is reset before the response",
  "truncated-answer": "the response is cut off",
  "black-hole-request": "the request gets lost",
  "black-hole-answer": "the response gets lost",
  "link-down": "the connection is down",
};

export function faultText({ fault, phase }: StoryFault): string {
  if (fault === "throw" && phase !== null) return `an error ${placeOf(phase)}`;
  return FAULTS[fault] ?? fault;
}

/** `before-commit` becomes `before the commit`. Other phases are named after a step that was reached. */
function placeOf(phase: string): string {
  const [, step] = /^before-(.+)$/.exec(phase) ?? [];
  return step === undefined ? `at the step “${phase.replaceAll("-", " ")}”` : `before the ${step.replaceAll("-", " ")}`;
}

/** `duplicates-at-once#3 (201)` becomes `request B (201)`, as in the picture. */
export function withLetters(text: string, story: Story | null): string {
  return (story?.requests ?? []).reduce((words, { id }, index) => {
    // The id of another attempt may begin with this one.
    const whole = new RegExp(`${id.replace(/[^\w]/g, "\\$&")}(?!\\d)`, "g");
    return words.replace(whole, `request ${letterOf(index)}`);
  }, text);
}
