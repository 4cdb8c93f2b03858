/**
 * Decides when the defect of a live run fires, and records what each operation really did. It observes the run's
 * requests and responses, and uses no conclusion of the watchers or the judge.
 */
import type { Event, RunFacts } from "../../model/run/event.ts";
import {
  type Evidence,
  type Fate,
  isSamePlace,
  type LiveKind,
  type LivePlace,
  type LivePlant,
  placeText,
  type SeenOperation,
} from "./live-plant.ts";

const OFTEN = 3;
/** Shorter keys are not searched for, because they could appear in any text by chance. */
const KEY_LENGTH_MIN = 16;
const ACTIVE = ["armed", "injected"];

export class Planter {
  /** The defect to plant, or null for a clean run. */
  readonly plant: LivePlant | null;
  /** Whether calibration has begun to sample the kind of effect, writes or calls, that the defect affects. */
  isSampling: boolean;
  /** The facts of the run, or null until calibration has ended. */
  #run: RunFacts | null = null;
  /** The operations, indexed by both their marker and their key. */
  readonly #named = new Map<string, SeenOperation>();
  readonly #inFlight = new Map<string, { readonly scenario: string; readonly operation: SeenOperation }>();
  /** Maps each marker (the unique `reference` of a request) to the name of the last planned operation that used it. */
  readonly #planned = new Map<string, string>();
  /** Operations that share their marker with others on purpose. Their counts prove nothing, so they are left out. */
  readonly #shared = new Set<SeenOperation>();
  /** Maps the id of each active fault to its scenario. */
  readonly #faults = new Map<string, string>();
  readonly #disturbed = new Set<SeenOperation>();
  readonly #chances = new Map<string, Evidence["chances"][number]>();
  #turns = 0;
  #fired = 0;

  constructor(plant: LivePlant | null) {
    this.plant = plant;
    this.isSampling = plant?.place.verb === "call";
  }

  get evidence(): Evidence {
    return {
      operations: this.#distinct(this.#named.values()),
      fired: this.#fired,
      chances: [...this.#chances.values()],
    };
  }

  hear(event: Event): void {
    if (event.type === "run") this.#run = event.run;
    if (event.type === "invoked") this.#begin(event);
    if (event.type === "completed") this.#end(event);
    if (event.type === "fault" && !event.isControl) {
      const id = `${event.scenario} ${event.id ?? event.fault}`;
      if (ACTIVE.includes(event.state)) this.#faults.set(id, event.scenario);
      else this.#faults.delete(id);
    }
    if (this.#faults.size === 0) return;
    const scenarios = new Set(this.#faults.values());
    for (const { scenario, operation } of this.#inFlight.values())
      if (scenarios.has(scenario)) this.#disturbed.add(operation);
  }

  /** Returns the operations whose idempotency key or marker (unique `reference`) appears in `text`. */
  operationsIn(text: string): readonly SeenOperation[] {
    return this.#distinct([...this.#named].flatMap(([name, operation]) => (text.includes(name) ? operation : [])));
  }

  isAt(kind: LiveKind, places: readonly LivePlace[]): boolean {
    const { plant } = this;
    return plant?.kind === kind && places.some((place) => isSamePlace(place, plant.place));
  }

  /** Counts one opportunity, and returns whether the defect fires. Call `missed` if it fires but changes nothing. */
  isDue(operations: readonly SeenOperation[]): boolean {
    if (this.plant === null || !this.#isChance(this.plant, operations)) return false;
    const { rate, skips } = this.plant;
    const turn = this.#turns++ - (rate === "in-faults" ? 0 : skips);
    const isDue = turn >= 0 && (rate === "once" ? this.#fired === 0 : rate === "in-faults" || turn % OFTEN === 0);
    if (isDue) this.#fired += 1;
    return isDue;
  }

  missed(): void {
    this.#fired -= 1;
  }

  note(operations: Iterable<SeenOperation>, place: LivePlace, fate: Fate): void {
    for (const { entries } of operations) entries.push({ place, fate, atMs: performance.now() });
  }

  noteChance(kind: LiveKind, place: LivePlace): void {
    if (this.plant === null) this.#chances.set(`${kind} ${placeText(place)}`, { kind, place });
  }

  #distinct(operations: Iterable<SeenOperation>): readonly SeenOperation[] {
    return [...new Set(operations)].filter((operation) => !this.#shared.has(operation));
  }

  /** After calibration, only writes that name an operation count. Other writes may come from a setup or a timer. */
  #isChance({ rate }: LivePlant, operations: readonly SeenOperation[]): boolean {
    if (this.#run === null) return rate === "from-samples" && this.isSampling;
    return operations.some((operation) => rate !== "in-faults" || this.#disturbed.has(operation));
  }

  #begin({ attempt }: Event & { type: "invoked" }): void {
    const { id, reference, key, endpoint, scenario } = attempt;
    const operation = this.#named.get(reference) ?? { endpoint, attempts: [], acknowledgedAtMs: null, entries: [] };
    operation.attempts.push(id);
    if ((this.#planned.get(reference) ?? attempt.operation) !== attempt.operation) this.#shared.add(operation);
    this.#planned.set(reference, attempt.operation);
    this.#named.set(reference, operation);
    if (key !== null && key.length >= KEY_LENGTH_MIN) this.#named.set(key, operation);
    this.#inFlight.set(id, { scenario, operation });
  }

  #end({ attemptId, outcome }: Event & { type: "completed" }): void {
    const { operation } = this.#inFlight.get(attemptId) ?? {};
    this.#inFlight.delete(attemptId);
    if (operation === undefined || outcome.kind !== "responded") return;
    if (this.#run?.endpoints[operation.endpoint]?.success.includes(outcome.status))
      operation.acknowledgedAtMs ??= performance.now();
  }
}
