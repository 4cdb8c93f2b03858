/** Turns a generated sequence into the steps that every scenario is made of. */
import type { FaultStep } from "../../model/run/fault.ts";
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";
import {
  operationName,
  requestsOf,
  type Sequence,
  type SequenceFault,
  type SequenceRequest,
  type SequenceStep,
} from "../../model/run/sequence.ts";
import { keyOf } from "./keys.ts";

/** The safety margin added when waiting for a lease to expire. */
const AFTER_LEASE_MS = 150;
/** A stalled request wakes up this long after its lease, so that another one can take over first. */
const STALL_MS = 700;
/** The delay of a slow request, long enough for the next few requests to overlap it. */
const SLOW_MS = 300;
/** How long a fault stays active after the response, because the service may still be working. */
const AFTER_RESPONSE_MS = 50;
/**
 * The wait after a request dies. The store proxy rejects that request's cleanup, which must not affect the next
 * request.
 */
const AFTER_DEATH_MS = 250;
/** A client waits this long for a request whose call to the provider gets no response. */
const STALLED_CALL_MS = 1_500;

const PAYLOADS: Partial<Record<SequenceRequest["variant"], Pick<AttemptPlan, "payload">>> = {
  "other-payload": { payload: { kind: "other" } },
  invalid: { payload: { kind: "invalid" } },
};

interface Lane {
  readonly context: PlanContext;
  readonly sequence: Sequence;
  /** The sequence's position in the batch. */
  readonly index: number;
}

/**
 * Converts a sequence to plan steps. At the end, each client retries until it has a final response, even if a stalled
 * request is still in flight.
 */
export function sequenceSteps(lane: Lane): readonly Step[] {
  const { steps, sendsAgain } = lane.sequence;
  const valid = steps.flatMap(requestsOf).filter(({ variant }) => variant !== "invalid");
  const clients = [...new Map(valid.map((one) => [operationName(lane.index, one), clientOf(lane, one)])).values()];
  const retries = clients.map((client): Step => ({ do: "persist", attempts: [client], only: "unanswered" }));
  return [
    ...steps.reduceRight<readonly Step[]>((rest, step) => stepsOf(lane, step, rest), retries),
    ...(sendsAgain ? clients : []).map((client): Step => ({ do: "persist", attempts: [client] })),
  ];
}

/** `rest`: the later steps. They begin while a slow or stalled request is still in flight. */
function stepsOf(lane: Lane, step: SequenceStep, rest: readonly Step[]): readonly Step[] {
  switch (step.do) {
    case "send":
      if (step.fault !== undefined) return faultSteps(lane, step.request, step.fault, rest);
      return [send(attemptOf(lane, step.request)), ...rest];
    case "send-at-once": {
      const attempts = step.requests.map((request) => attemptOf(lane, request));
      return [{ do: "burst", attempts, barrier: lane.context.barriers[0], mayMiss: true }, ...rest];
    }
    case "end-lease":
      return [wait(lane.sequence.leaseMs + AFTER_LEASE_MS), ...rest];
    case "kill":
      return [during({ fault: "kill-replica", replica: step.replica }), ...rest];
    case "restart":
      return [during({ fault: "stop-replica", replica: step.replica }), ...rest];
  }
}

function faultSteps(lane: Lane, request: SequenceRequest, fault: SequenceFault, rest: readonly Step[]): Step[] {
  if ("phase" in fault) return placedSteps(lane, request, fault, rest);
  const attempt = attemptOf(lane, request);
  const { replica } = request;
  const canBeSlow = lane.context.endpoints.some(({ name, slowMs }) => name === attempt.endpoint && slowMs !== null);
  const slow: AttemptPlan = canBeSlow ? { ...attempt, condition: "slow" } : attempt;
  switch (fault.kind) {
    case "abort-after":
      return [send({ ...slow, abortAfterMs: fault.ms }), ...rest];
    case "kill-after": {
      const kill = during({ fault: "kill-replica", replica }, { do: "join" });
      return [{ do: "start", attempts: [slow] }, wait(fault.ms), kill, ...rest];
    }
    case "handler-fails":
      return [send({ ...attempt, condition: "fails" }), ...rest];
    case "lose-response": {
      const reset: FaultStep = { fault: "reset-after-execution", link: "client", replica };
      return [during(reset, send({ ...attempt, throughLink: true })), ...rest];
    }
    case "refuse-write": {
      const refusal: FaultStep = { fault: "write-refused", moment: fault.number, isLastTried: false };
      return [during(refusal, send(attempt), wait(SLOW_MS)), ...rest];
    }
    case "at-statement":
      return [during({ fault: fault.fault, statement: fault.number }, send(attempt)), ...rest];
    case "call": {
      const call: FaultStep = {
        fault: "processor",
        operation: attempt.operation,
        behaviours: [{ do: fault.behaviour }],
      };
      const sent = fault.behaviour.startsWith("stall") ? { ...attempt, abortAfterMs: STALLED_CALL_MS } : attempt;
      return [during(call, send(sent)), ...rest];
    }
  }
}

function placedSteps(
  lane: Lane,
  request: SequenceRequest,
  { kind, phase }: Extract<SequenceFault, { phase: string }>,
  rest: readonly Step[],
): Step[] {
  const attempt = attemptOf(lane, request);
  const at = { operation: attempt.operation, keyOwner: keyOwnerOf(lane, request), phase, pass: 1 };
  const aborted = send({ ...attempt, abortAfterMs: 1, waitsUntilFired: true });
  const { leaseMs } = lane.sequence;
  const slowMs = Math.min(SLOW_MS, leaseMs / 2);
  switch (kind) {
    case "fail":
      return [during({ fault: "throw", at }, send(attempt), wait(AFTER_RESPONSE_MS)), ...rest];
    case "kill":
      return [during({ fault: "kill-replica", at }, send(attempt), wait(AFTER_RESPONSE_MS)), ...rest];
    case "die":
      return [during({ fault: "hang", at }, aborted), wait(AFTER_DEATH_MS), ...rest];
    case "die-late":
      return [{ ...during({ fault: "hang", at }, aborted, wait(slowMs)), meanwhile: rest }, wait(AFTER_DEATH_MS)];
    case "disconnect":
      return [
        {
          ...during({ fault: "delay", ms: slowMs, at }, aborted, wait(slowMs)),
          meanwhile: [wait(AFTER_RESPONSE_MS), ...rest],
        },
      ];
    case "slow":
      return [{ ...during({ fault: "delay", ms: slowMs, at }, send(attempt)), meanwhile: rest }];
    case "stall":
      return [{ ...during({ fault: "delay", ms: leaseMs + STALL_MS, at }, send(attempt)), meanwhile: rest }];
  }
}

function attemptOf(lane: Lane, request: SequenceRequest): AttemptPlan {
  return { ...clientOf(lane, request), replica: request.replica };
}

function clientOf(lane: Lane, request: SequenceRequest): AttemptPlan {
  const [first, second = first] = lane.context.callers;
  return {
    operation: operationName(lane.index, request),
    endpoint: lane.sequence.endpoint,
    caller: request.variant === "other-caller" ? second : first,
    key: keyOf(keyOwnerOf(lane, request)),
    ...PAYLOADS[request.variant],
    ...(lane.sequence.stopsAtSuccess && { stopsAtSuccess: true }),
  };
}

function keyOwnerOf({ index }: Lane, { key }: SequenceRequest): string {
  return operationName(index, { key, variant: "plain" });
}

/**
 * Runs steps under a fault that is allowed not to fire, because earlier steps may keep the request from reaching it.
 */
function during(fault: FaultStep, ...steps: readonly Step[]): Extract<Step, { do: "during" }> {
  return { do: "during", fault, steps, mayMiss: true };
}

function send(attempt: AttemptPlan): Step {
  return { do: "send", attempts: [attempt] };
}

function wait(ms: number): Step {
  return { do: "wait", ms };
}
