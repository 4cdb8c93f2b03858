/**
 * Builds the requests of a load from templates. It keeps no state for single operations, so memory does not grow during
 * a soak test.
 */

import { type AttemptPlan, LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { Shard } from "../../model/run/shard.ts";
import { AttemptBuilder } from "../../operations/run/sending/attempt-builder.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { OperationNames } from "../../service/sending/built-attempt.ts";
import { hasFollowUps, type MixedOperation, type OperationMix } from "./operation-mix.ts";
import { OwnRequests } from "./own-requests.ts";
import { type LoadAttempt, RequestTemplate } from "./request-template.ts";
import { RowTurns } from "./row-turns.ts";
import type { Turn } from "./turns.ts";

/** `patient` is a retry after the load. It is repeated until its key gets a final response. */
export type RequestKind = "plain" | "patient" | "mismatch" | "baseline";

const TEMPLATE = "template";

export class Requests {
  readonly builder: AttemptBuilder;
  /** A sample idempotency key in the contract's format. The keys of the load are derived from it. */
  readonly key: string;
  readonly #mix: OperationMix;
  readonly #stage: Stage;
  /** Caches the request templates by operation, request kind, and replica. */
  readonly #templates = new Map<MixedOperation, Record<RequestKind, RequestTemplate[]>>();
  /** The operations that cannot use a template, because their requests differ in more than ids, keys, and markers. */
  readonly #withoutTemplate: ReadonlySet<MixedOperation>;
  readonly #rows: ReadonlyMap<MixedOperation, RowTurns | null>;
  #version = 0;

  constructor(mix: OperationMix, stage: Stage, shard: Shard) {
    const { operations, deliveries } = mix.target.file;
    this.builder = new AttemptBuilder(stage, LOAD_SCENARIO);
    this.key = this.builder.namesOf("key").uuid;
    this.#mix = mix;
    this.#stage = stage;
    this.#rows = new Map(mix.operations.map((mixed) => [mixed, RowTurns.of(mix, mixed.name, shard)]));
    this.#withoutTemplate = new Set(
      mix.operations.filter(
        (one) =>
          (operations[one.name]?.setup ?? operations[one.name]?.pending ?? deliveries?.[one.name]?.queue) !==
            undefined || hasFollowUps(mix, one),
      ),
    );
  }

  readonly nextId = (): string => this.builder.nextId();

  /** Returns null if the operation can use a template, through `write`. */
  ownOf({ mixed, count }: Turn, names: OperationNames): OwnRequests | null {
    const row = this.#rows.get(mixed)?.take(count) ?? null;
    if (row === null && !this.#withoutTemplate.has(mixed)) return null;
    const { target, caller } = row ?? this.#mix;
    return new OwnRequests({
      stage: this.#stage,
      target,
      caller,
      row,
      endpoint: mixed.name,
      names,
      nextId: this.nextId,
    });
  }

  write(mixed: MixedOperation, kind: RequestKind, replica: number, names: OperationNames): LoadAttempt {
    const { version } = this.#stage.sessions;
    if (this.#version !== version) {
      // Discards the templates, because they contain the caller's old login token.
      this.#templates.clear();
      this.#version = version;
    }
    let kinds = this.#templates.get(mixed);
    if (kinds === undefined) {
      kinds = { plain: [], patient: [], mismatch: [], baseline: [] };
      this.#templates.set(mixed, kinds);
    }
    let template = kinds[kind][replica];
    if (template === undefined) {
      const built = this.builder.build(this.planOf(mixed, kind, replica, this.#mix.caller), kind === "patient");
      template = new RequestTemplate(built, this.builder.namesOf(TEMPLATE));
      kinds[kind][replica] = template;
    }
    return template.fill(this.builder.nextId(), names);
  }

  planOf({ name, changedField }: MixedOperation, kind: RequestKind, replica: number, caller: string): AttemptPlan {
    const { baseline } = this.#mix;
    const plan = { operation: TEMPLATE, endpoint: name, caller, replica };
    if (kind === "baseline" && baseline !== null) return { ...plan, endpoint: baseline, key: null };
    if (kind === "mismatch" && changedField !== null)
      return { ...plan, payload: { kind: "changed", field: changedField } };
    return plan;
  }
}
