/** Faults at the calls of one operation. They need no failpoints: the stand-in holds the call, or its response. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Injection as FiredFault } from "../../model/run/controls.ts";
import type { ProcessorBehaviour } from "../../model/run/fault.ts";
import type { Directive } from "../../model/run/injection.ts";
import { CALL_PHASES, type CallPosition, phaseOfCall, siteOf } from "../../model/run/outbound.ts";
import type { Injection, Placed } from "../failpoints.ts";
import { CallPlans } from "./call-plans.ts";
import type { SeenCall } from "./seen-call.ts";

/** A request that does not wait for a call responds within this time while the call is held. */
const AWAITED_MS = 150;
/** A background job makes its call within this time. */
const LATE_CALL_MS = 5_000;
const LOOK_EVERY_MS = 20;

interface Instruction {
  readonly reference: string;
  /** Default: the call that its endpoint's faults usually target. */
  readonly site: string | undefined;
  readonly left: ProcessorBehaviour[];
  fired?: FiredFault;
}

interface Armed extends Placed {
  readonly strike: Injection;
  passes: number;
  /** Ends the calls that hang. */
  readonly healed: Promise<void>;
}

export class CallFaults {
  /** Holds every call for a moment, which shows whether its request waits for it. */
  isLearning = false;
  readonly plans = new CallPlans();
  readonly #instructions = new Set<Instruction>();
  readonly #armed = new Set<Armed>();

  /** Says how to treat the next calls of an operation. The cure says whether there was such a call. */
  instruct(reference: string, behaviours: readonly ProcessorBehaviour[], site?: string): () => Promise<FiredFault> {
    const instruction: Instruction = { reference, site, left: [...behaviours] };
    this.#instructions.add(instruction);
    return async () => {
      const end = performance.now() + (this.plans.mayComeLate(site) ? LATE_CALL_MS : 0);
      while (instruction.fired === undefined && performance.now() < end) await sleep(LOOK_EVERY_MS);
      this.#instructions.delete(instruction);
      return instruction.fired ?? { hasFired: false };
    };
  }

  /** As `Failpoints.arm`. */
  arm(placed: Placed, injection: Injection): () => void {
    let heal = (): void => undefined;
    const healed = new Promise<void>((resolve) => {
      heal = resolve;
    });
    const armed = { ...placed, strike: injection, passes: 0, healed };
    this.#armed.add(armed);
    return () => {
      this.#armed.delete(armed);
      heal();
    };
  }

  behaviourFor(call: SeenCall): ProcessorBehaviour | undefined {
    const instruction = [...this.#instructions].find((one) => one.left.length > 0 && this.#isFor(one, call));
    if (instruction === undefined) return undefined;
    // The faults of `${processor}` name no place, since it has only one route.
    instruction.fired = { hasFired: true, ...(call.marker === undefined && { place: siteOf(call) }) };
    call.isFired = true;
    return instruction.left.shift();
  }

  /** Resolves when the call, or its response, may continue. `fail`: the target gets a server error. */
  async pass(call: SeenCall, position: CallPosition): Promise<"go" | "fail"> {
    if (this.isLearning && position === "before" && call.marker === undefined) await sleep(AWAITED_MS);
    const armed = this.#dueAt(call, position);
    if (armed === undefined) return "go";
    call.isFired = true;
    // The runner reports a fault that could not be injected.
    const directive = await armed
      .strike(call.replica, `${position} ${siteOf(call)}`)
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

  #isFor({ reference, site }: Instruction, call: SeenCall): boolean {
    if (call.marker !== undefined) return call.marker === reference && site === undefined;
    const owner = call.guess?.owner;
    if (owner?.reference !== reference || owner.isSetup) return false;
    return (site ?? this.plans.of(owner.endpoint)?.usual) === siteOf(call);
  }

  #dueAt(call: SeenCall, position: CallPosition): Armed | undefined {
    const owner = call.guess?.owner;
    const plan = owner && this.plans.of(owner.endpoint);
    if (owner === undefined || plan === undefined) return undefined;
    const site = siteOf(call);
    const phases = [
      phaseOfCall(position, plan.sites.map(siteOf).indexOf(site)),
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
