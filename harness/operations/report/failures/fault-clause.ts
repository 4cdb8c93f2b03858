/** Describes a planned fault in a short clause, such as "it gets an error after the commit". */
import type { FaultStep, ProcessorBehaviour } from "../../../model/run/fault.ts";
import { statementClause } from "../../../model/run/fault-name.ts";
import { isPhaseOfWork } from "../../../model/run/work.ts";
import { faultWords } from "../../../report/failures/fault-words.ts";
import { CALLS, PHASES } from "../fuzz/sequence-words.ts";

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

/**
 * `struck` is the statement that the fault hit in a trial. If given, the clause quotes it instead of the step number.
 */
export function faultClause(fault: FaultStep, struck?: string, worker = "the worker"): string {
  const what = whatOf(fault, worker);
  const phase = fault.at?.phase;
  if (fault.statement !== undefined) return statementClause(fault.fault, struck ?? `statement ${fault.statement}`);
  if (fault.database !== undefined) return what;
  if (struck !== undefined && fault.fault === "write-refused") return `the database refuses ${struck}`;
  if (struck !== undefined && fault.fault === "commit-refused")
    return `the store refuses ${struck.replace(/^before /, "")}`;
  if (struck !== undefined && isPhaseOfWork(phase ?? "")) return `${what} ${struck}`;
  return `${what}${phase === undefined ? "" : ` ${phaseWords(phase)}`}`;
}

function phaseWords(phase: string): string {
  const [, position, noun, number] = /^(before|after)-(work|commit|call)-(\d+)$/.exec(phase) ?? [];
  if (position !== undefined) return `${position} ${noun === "work" ? "its step" : noun} ${number}`;
  return PHASES[phase] ?? (/^(before|after) /.test(phase) ? phase : `at ${phase}`);
}

function whatOf(fault: FaultStep, worker: string): string {
  if (fault.fault === "delay") return `it is held for ${fault.ms} ms`;
  if (fault.fault === "write-refused")
    return `${fault.database ? `only ${fault.database}` : "the database"} refuses write or commit number ${fault.moment}`;
  if (fault.fault === "processor")
    return `${fault.call ?? "the provider"} ${fault.behaviours.map((one) => CALL_WORDS[one.do]).join(", then ")}`;
  const link = "link" in fault ? fault.link : null;
  return (
    plainClauses(fault, worker)[fault.fault] ??
    `inject ${faultWords({ fault: fault.fault, link, replica: null, phase: null })}`
  );
}

function plainClauses(
  { at, replica: number = 0, database: only }: FaultStep,
  worker: string,
): Partial<Record<FaultStep["fault"], string>> {
  const replica = at === undefined ? `replica ${number}` : "its replica";
  const [store, database] = only === undefined ? ["the store", "the database"] : [`only ${only}`, `only ${only}`];
  return {
    throw: "it gets an error",
    hang: "it hangs",
    "kill-replica": `${replica} is killed`,
    "stop-replica": `${replica} restarts`,
    "pause-replica": `${replica} is frozen`,
    redeploy: "another version is deployed",
    "skewed-clock": `${replica} gets a wrong clock`,
    "sessions-ended": `${database} ends its sessions`,
    "database-crash": `${database} crashes`,
    "slow-commit": "it is slow",
    "commit-refused": `${store} refuses it`,
    "slow-worker": `${worker} is held`,
    "worker-error": `${worker} gets an error`,
    "kill-command": "the command is killed",
    "kill-worker": `${worker} is killed`,
    "pause-worker": `${worker} is paused`,
    "store-evicts": `${store} evicts keys`,
    "store-restarts": `${store} restarts`,
    "store-fails-over": `${store} fails over`,
  };
}
