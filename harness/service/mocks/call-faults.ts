/**
 * Injects faults into an operation's outgoing calls. The mock holds the call or its response, so the service needs no
 * failpoints.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Injection as FiredFault } from "../../model/run/controls.ts";
import type { ProcessorBehaviour } from "../../model/run/fault.ts";
import type { Directive } from "../../model/run/injection.ts";
import { CALL_PHASES, type CallPosition, phaseOfCall, phaseOfPoint, siteOf } from "../../model/run/outbound.ts";
import { deferred } from "../deferred.ts";
import type { Placed } from "../failpoints.ts";
import { CallPlans } from "./call-plans.ts";
import type { LateCalls } from "./late-calls.ts";
import type { SeenCall } from "./seen-call.ts";

/**
 * How long a call is held to see whether the request waits for it. A request that does not wait responds within this
 * time.
 */
const AWAITED_MS = 150;
/** SDKs retry a call up to three times by themselves, and wait less than `withinMs` before each try. */
const SDK_RETRIES = { count: 3, withinMs: 2_500 };

interface Instruction {
  readonly reference: string;
  /** The route to hit. Default: the endpoint's usual call. */
  readonly site: string | undefined;
  readonly nth: number | undefined;
  readonly left: ProcessorBehaviour[];
  fired?: FiredFault;
  /** When this instruction last made a call fail. */
  cutAt: number;
  /** An ongoing outage: the call that failed, and how many more SDK retries of it must fail. */
  outage?: { readonly call: SeenCall; left: number } | undefined;
  /** The name of the dependency at which the operation's next read must fail. */
  failsReadAt?: string | undefined;
}

/** Injects the fault. `worker` names the calling process, if it is not a replica and has its own mock addresses. */
type Strike = (replica: number | null, place: string, worker?: string) => Promise<Directive>;

interface Armed extends Placed {
  readonly strike: Strike;
  passes: number;
  /** Resolves when the fault is removed, which releases the hanging calls. */
  readonly healed: Promise<void>;
}

/**
 * What happens to a call: it continues (`go`), gets a server error (`fail`), or loses its connection without a response
 * (`close`).
 */
export type CallTreatment = "go" | "fail" | "close";

export class CallFaults {
  /** While true, each write call is delayed briefly, to learn whether the service's response waits for it. */
  isLearning = false;
  readonly plans = new CallPlans();
  /** Waits for calls that the service makes after it has responded. Undefined if it has no dependencies. */
  late: LateCalls | undefined;
  /** If set, each call waits for this function before the mock handles it. */
  gate: ((call: SeenCall) => Promise<void>) | undefined;
  /** If set, decides the fate of each call and then of its response. All other faults are bypassed. */
  decide: ((call: SeenCall, position: CallPosition) => Promise<CallTreatment>) | undefined;
  readonly #instructions = new Set<Instruction>();
  readonly #armed = new Set<Armed>();
  readonly #forced = new WeakMap<SeenCall, ProcessorBehaviour>();

  /** Sets how the mock treats this call. Call it from `decide`. */
  force(call: SeenCall, behaviour: ProcessorBehaviour): void {
    this.#forced.set(call, behaviour);
  }

  /**
   * Sets how to treat an operation's next calls. The returned function heals the fault and reports whether it fired.
   */
  async instruct(
    reference: string,
    behaviours: readonly ProcessorBehaviour[],
    site?: string,
    nth?: number,
  ): Promise<() => Promise<FiredFault>> {
    if (site !== undefined && this.plans.late?.unnamed.has(site)) await this.late?.settle();
    const instruction: Instruction = { reference, site, nth, left: [...behaviours], cutAt: -Infinity };
    this.#instructions.add(instruction);
    return async () => {
      const late = this.plans.mayComeLate(site) ? this.late : undefined;
      await late?.untilReached(reference, () => instruction.fired !== undefined);
      if (nth !== undefined && instruction.fired) await late?.untilRetried(reference, () => instruction.cutAt);
      this.#instructions.delete(instruction);
      return instruction.fired ?? { hasFired: false };
    };
  }

  /** Sets up a fault at a call, like `Failpoints.arm`. Returns a function that removes the fault. */
  arm(placed: Placed, injection: Strike): () => void {
    const { promise: healed, resolve: heal } = deferred();
    const armed = { ...placed, strike: injection, passes: 0, healed };
    this.#armed.add(armed);
    return () => {
      this.#armed.delete(armed);
      heal();
    };
  }

  /**
   * Returns the injected behaviour for this call, if any. `isRetried` means that the SDK may retry any error
   * automatically.
   */
  behaviourFor(call: SeenCall, isRetried = false): ProcessorBehaviour | undefined {
    if (this.#forced.has(call)) return this.#forced.get(call);
    const instruction = [...this.#instructions].find((one) => one.left.length > 0 && this.#isFor(one, call));
    const behaviour = instruction?.left.shift();
    if (instruction === undefined || behaviour === undefined) return undefined;
    // Report no `place` for the `${processor}` mock, because it has only one route.
    instruction.fired = { hasFired: true, ...(call.marker === undefined && { place: siteOf(call) }) };
    instruction.cutAt = performance.now();
    if (isRetried && behaviour.do.startsWith("outage")) instruction.outage = { call, left: SDK_RETRIES.count };
    if (behaviour.do === "outage-after") instruction.failsReadAt = call.dependency;
    call.isFired = true;
    call.cut = behaviour.do.endsWith("-before") || behaviour.do === "decline" ? "before" : "after";
    return behaviour;
  }

  /** Whether this call fails, without effect, because of an outage that began at an earlier call. */
  isDown(call: SeenCall): boolean {
    for (const instruction of this.#instructions) {
      const isOwn = call.guess?.owner.reference === instruction.reference;
      // Also fail a read whose operation is unknown. A lookup, such as a list of recent payments, often has no id of
      // the operation.
      const isLookup = call.noun === null && instruction.failsReadAt === call.dependency && (isOwn || !call.guess);
      if (isLookup) instruction.failsReadAt = undefined;
      else if (!isOwn || !this.#takesRetry(instruction, call)) continue;
      instruction.cutAt = performance.now();
      call.cut = "before";
      return true;
    }
    return false;
  }

  /** Resolves when the call, or its response, may continue. */
  async pass(call: SeenCall, position: CallPosition): Promise<CallTreatment> {
    if (this.decide) return this.decide(call, position);
    const isWrite = call.noun !== null && call.marker === undefined;
    if (this.isLearning && position === "before" && isWrite) await sleep(AWAITED_MS);
    if (position === "before" && this.gate) await this.gate(call);
    const armed = this.#dueAt(call, position);
    if (armed === undefined) return "go";
    call.isFired = true;
    call.cut = position;
    // Let the call pass if the injection fails. The runner reports that error.
    const directive = await armed
      .strike(call.replica, `${position} ${siteOf(call)}`, call.worker)
      .catch((): Directive => ({ do: "go" }));
    switch (directive.do) {
      case "go":
        return "go";
      case "delay":
        return sleep(directive.ms, "go");
      case "throw":
        return "fail";
      case "hang":
        await armed.healed;
        return "fail";
    }
  }

  /**
   * Whether this call is an SDK's automatic retry, which must fail too. A different call or a response shows that the
   * application has seen the error.
   */
  #takesRetry(instruction: Instruction, call: SeenCall): boolean {
    const { outage, cutAt } = instruction;
    if (outage === undefined) return false;
    const isSame = call.digest === outage.call.digest && call.key === outage.call.key;
    const isSameTry =
      this.plans.isLate(siteOf(call)) ||
      call.flights.some((one) => outage.call.flights.includes(one) && one.owner === call.guess?.owner);
    if (isSame && isSameTry && outage.left > 0 && call.at - cutAt < SDK_RETRIES.withinMs) {
      outage.left -= 1;
      return true;
    }
    // Do not end the outage for calls that were sent in parallel with the failed one, which arrive a moment later.
    if (call.at - outage.call.at > AWAITED_MS) instruction.outage = undefined;
    return false;
  }

  #isFor({ reference, site, nth }: Instruction, call: SeenCall): boolean {
    if (call.marker !== undefined) return call.marker === reference && site === undefined;
    const owner = call.guess?.owner;
    if (owner?.reference !== reference || owner.isSetup || (call.nth ?? 1) < (nth ?? 1)) return false;
    return (site ?? this.plans.of(owner.endpoint)?.usual) === siteOf(call);
  }

  #dueAt(call: SeenCall, position: CallPosition): Armed | undefined {
    const owner = call.guess?.owner;
    const plan = owner && this.plans.of(owner.endpoint);
    if (owner === undefined || plan === undefined) return undefined;
    const site = siteOf(call);
    const phases = [
      phaseOfCall(position, plan.sites.map(siteOf).indexOf(site)),
      ...(owner.isSetup ? [] : [phaseOfPoint(position, { ...call, nth: call.nth ?? 1 })]),
      ...(plan.usual === site ? plan.phases.filter((phase) => phase === CALL_PHASES[position]) : []),
    ];
    for (const armed of this.#armed) {
      if (armed.key !== owner.key || !phases.includes(armed.phase)) continue;
      armed.passes += 1;
      if (armed.passes === armed.pass) return armed;
    }
    return undefined;
  }
}
