/** A planned fault as a clause, such as "it gets an error after the commit". */
import type { FaultStep, ProcessorBehaviour } from "../../model/run/fault.ts";
import { statementClause } from "../../model/run/fault-name.ts";
import { isPhaseOfWork } from "../../model/run/work.ts";
import { CALLS, PHASES } from "../fuzz/sequence-words.ts";
import { faultWords } from "./fault-words.ts";

const CALL_WORDS: Readonly<Record<ProcessorBehaviour["do"], string>> = {
  ...CALLS,
  "close-before": "closes the connection without acting",
  "close-after": "acts, and its response is lost",
  truncate: "acts, and its response is cut short",
  "outage-before": "fails for a while, without acting",
  "outage-after": "acts, and then fails for a while",
  "refuse-before": "responds with 400, without acting or storing that response",
  "busy-before": "responds with 503, without acting",
  late: "responds late",
};

const WORDS: Readonly<Record<string, string>> = {
  throw: "it gets an error",
  hang: "it hangs",
  "kill-replica": "a replica is killed",
  "stop-replica": "a replica restarts",
  "pause-replica": "a replica is frozen",
  redeploy: "another version is deployed",
  "skewed-clock": "a replica gets a wrong clock",
  "sessions-ended": "the database ends its sessions",
  "database-crash": "the database crashes",
  "slow-commit": "it is slow",
  "commit-refused": "the store refuses it",
  "slow-worker": "the worker is held",
  "worker-error": "the worker gets an error",
  "kill-command": "the command is killed",
  "kill-worker": "the worker is killed",
  "pause-worker": "the worker is paused",
  "store-evicts": "the store evicts keys",
  "store-restarts": "the store restarts",
  "store-fails-over": "the store fails over",
} satisfies Partial<Record<FaultStep["fault"], string>>;

/** `struck`: the statement that the fault hit in a trial. It replaces the number of the step. */
export function faultClause(fault: FaultStep, struck?: string): string {
  const phase = fault.at?.phase;
  if (fault.statement !== undefined) return statementClause(fault.fault, struck ?? `statement ${fault.statement}`);
  if (fault.database !== undefined) return whatOf(fault).replace(/^the (store|database)/, `only ${fault.database}`);
  if (struck !== undefined && fault.fault === "write-refused") return `the database refuses ${struck}`;
  if (struck !== undefined && fault.fault === "commit-refused")
    return `the store refuses ${struck.replace(/^before /, "")}`;
  if (struck !== undefined && isPhaseOfWork(phase ?? "")) return `${whatOf(fault)} ${struck}`;
  return `${whatOf(fault)}${phase === undefined ? "" : ` ${phaseWords(phase)}`}`;
}

function phaseWords(phase: string): string {
  const [, position, noun, number] = /^(before|after)-(work|commit|call)-(\d+)$/.exec(phase) ?? [];
  if (position !== undefined) return `${position} ${noun === "work" ? "its step" : noun} ${number}`;
  return PHASES[phase] ?? (/^(before|after) /.test(phase) ? phase : `at ${phase}`);
}

function whatOf(fault: FaultStep): string {
  if (fault.fault === "delay") return `it is held for ${fault.ms} ms`;
  if (fault.fault === "write-refused") return `the database refuses write or commit number ${fault.moment}`;
  if (fault.fault === "processor")
    return `${fault.call ?? "the provider"} ${fault.behaviours.map((one) => CALL_WORDS[one.do]).join(", then ")}`;
  const link = "link" in fault ? fault.link : null;
  const words = WORDS[fault.fault] ?? `inject ${faultWords({ fault: fault.fault, link, replica: null, phase: null })}`;
  if (fault.at !== undefined) return words.replace("a replica", "its replica");
  return words.replace("a replica", `replica ${fault.replica ?? 0}`);
}
