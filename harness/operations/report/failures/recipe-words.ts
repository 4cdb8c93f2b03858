/** Describes the steps of a minimised failure (a recipe). Its operations are called A, B, and so on. */

import { grouped } from "../../../core/grouped.ts";
import { plannedKey, requestsIn, trialIn } from "../../../model/run/recipe.ts";
import type { AttemptPlan, Step } from "../../../model/run/scenario.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { hasSharedText } from "../../../model/target/operation.ts";
import { faultClause } from "./fault-clause.ts";

/** The most operations to name in one step. For more, the text gives only their number. */
const NAMED_MAX = 4;
const STEPS_MAX = 16;
const KEY_CHARACTERS = 40;
const MAY_RETRY = "retry if needed";
const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

/** Maps the name of each planned operation to its letter. */
export function lettersOf(steps: readonly Step[]): ReadonlyMap<string, string> {
  const names = [...new Set(requestsIn(steps).map(({ operation }) => operation))];
  return new Map(names.map((name, index) => [name, LETTERS[index] ?? `R${index + 1}`]));
}

export interface Wording {
  /** The letters of the recipe's operations. Its control experiments use the same letters. */
  readonly letters: ReadonlyMap<string, string>;
  readonly namesReplicas: boolean;
  readonly hasOverlap: boolean;
  /** What to call the process that works after a response. */
  readonly worker?: string;
  /** The statement or call that the fault hit. Set only if the recipe has exactly one fault. */
  readonly struck?: string | undefined;
}

export function recipeWords(steps: readonly Step[], wording: Wording): string[] {
  const trial = trialIn(steps);
  if (trial !== undefined)
    return trialWords(
      trial,
      steps.some((step) => step.do === "related" && step.kind === "scheduled"),
    );
  const writer = new Words(wording);
  // Drops "retry if needed" if the next step describes the retries anyway.
  const all = writer
    .of(steps)
    .filter((words, at, each) => words !== MAY_RETRY || !writer.retries.has(each[at + 1] ?? ""));
  const folded = all.flatMap((words, index) => {
    const end = all.findIndex((other, at) => at > index && other !== words);
    const times = (end < 0 ? all.length : end) - index;
    return words === all[index - 1] ? [] : times > 1 ? `${words} (${times} times)` : words;
  });
  return folded.length > STEPS_MAX
    ? [...folded.slice(0, STEPS_MAX - 1), `${folded.length - STEPS_MAX + 1} more steps`]
    : folded;
}

/** Describes a group's trial. Its requests have names, so they need no letters. */
function trialWords({ phrases, steps, withheld }: TrialPlan, isScheduled: boolean): string[] {
  const verb = isScheduled ? "run" : "send";
  const all = steps.length === 0 ? [] : phrases;
  const sent = all.flatMap((one, index) => {
    const step = steps[index];
    if (step?.do === "fail") return [`${verb} ${one}`, isScheduled ? "run it again" : MAY_RETRY];
    const isAgain = step?.do === "deliver" && step.members.length === 1 && all.indexOf(one) < index;
    return `${verb} ${one}${isAgain ? " again" : ""}`;
  });
  return [...(withheld === undefined ? [] : [`keep back ${withheld} of the setup`]), ...sent];
}

class Words {
  /** The phrases that were generated for retry steps. */
  readonly retries = new Set<string>();
  readonly #wording: Wording;
  readonly #sent: AttemptPlan[] = [];
  /** For each operation, the descriptions of the faults that will hit its next attempt. */
  readonly #clauses = new Map<string, string[]>();
  #isLastFaulted = false;

  constructor(wording: Wording) {
    this.#wording = wording;
  }

  of(steps: readonly Step[]): string[] {
    return steps.flatMap((step, index) => {
      const isAwaited = step.do === "start" && step.attempts.length === 1 && steps[index + 1]?.do === "join";
      return this.#step(isAwaited ? { do: "send", attempts: step.attempts } : step);
    });
  }

  #step(step: Step): string[] {
    switch (step.do) {
      case "send":
        if (new Set(step.attempts.map(({ operation }) => operation)).size > NAMED_MAX)
          return [`send ${this.#several(step.attempts)} in turn`];
        return step.attempts.map((one) => `send ${this.#request(one)}`);
      case "burst":
        return [`send ${this.#several(step.attempts)} at once`];
      case "start":
        return [`${this.#wording.hasOverlap ? "start" : "send"} ${this.#several(step.attempts)}`];
      case "persist": {
        const isRetry = step.attempts.every((one) => this.#hasSent(one));
        const requests = this.#several(step.attempts, "");
        // Adds "retry if needed" only after a request with a fault, because others rarely need a retry.
        if (!isRetry)
          return [
            `send ${requests}${step.attempts.length > 1 ? " at once" : ""}`,
            ...(this.#isLastFaulted ? [MAY_RETRY] : []),
          ];
        const retry = `${step.only === "unanswered" ? "if needed, " : ""}retry ${requests} until the response is final`;
        this.retries.add(retry);
        return [retry];
      }
      case "together":
        return [`at the same time: ${step.lanes.map((lane) => `[${this.of(lane).join(", ")}]`).join(" and ")}`];
      case "while-fired":
        return this.of(step.injections);
      case "during":
        return this.#during(step);
      case "interleavings":
        return step.cases.flatMap((one) => this.#interleaving(one, step.limits.only?.moves !== undefined));
      case "settle":
        return this.#sent.length === 0 || step.untilBack ? [] : ["let the work finish"];
      case "wait":
        return [`wait ${Math.round(step.ms)} ms`];
      default:
        return [];
    }
  }

  #during({ fault, steps, meanwhile = [] }: Extract<Step, { do: "during" }>): string[] {
    const inside = requestsIn(steps);
    const victim = fault.fault === "processor" ? fault.operation : fault.at?.operation;
    const only = inside.length === 1 && !fault.fault.endsWith("-replica") ? inside[0]?.operation : undefined;
    const operation = victim ?? only;
    const clause = faultClause(fault, this.#wording.struck, this.#wording.worker);
    if (operation !== undefined) {
      this.#clauses.set(operation, [...(this.#clauses.get(operation) ?? []), clause]);
      return this.of([...steps, ...meanwhile]);
    }
    const within = this.of([...steps, ...meanwhile]);
    return within.length === 0 ? [clause] : [clause, ...within, "the fault ends"];
  }

  #interleaving({ start, pair }: Extract<Step, { do: "interleavings" }>["cases"][number], overlaps: boolean): string[] {
    const [first] = pair;
    const before = start === "fresh" ? [] : [`send ${this.#request(first)}`];
    const lost = start === "orphaned" ? [`${before.pop()} (it is lost after its claim)`, "let the lease end"] : [];
    const how = overlaps ? "at once" : "in turn";
    const both = `send ${this.#several(pair.map((one, replica) => ({ ...one, replica })))} ${how}`;
    return [...before, ...lost, both, ...(first.operation === pair[1].operation ? [] : ["send each again"])];
  }

  #several(attempts: readonly AttemptPlan[], again = " again"): string {
    const operations = [...grouped(attempts, ({ operation }) => operation).values()];
    if (operations.length > NAMED_MAX) {
      this.#sent.push(...attempts);
      this.#isLastFaulted = false;
      return `${attempts.length} requests with ${new Set(attempts.map(plannedKey)).size} keys`;
    }
    const words = operations.map((same) => {
      if (same.length === 1) return this.#request(same[0], again);
      const replicas = new Set(same.map(({ replica }) => replica)).size;
      const where = replicas > 1 ? `${replicas} replicas` : "one replica";
      const request = this.#request({ ...same[0], replica: -1 }, again);
      const times = same.length === 2 ? "twice" : `${same.length} times`;
      return `${request} ${times}${this.#wording.namesReplicas ? ` to ${where}` : ""}`;
    });
    return words.join(" and ");
  }

  #hasSent({ operation }: AttemptPlan): boolean {
    return this.#sent.some((one) => one.operation === operation);
  }

  #request(attempt: AttemptPlan, again = " again"): string {
    const { operation, replica = -1, condition, abortAfterMs, waitsUntilFired } = attempt;
    const clauses = [
      ...(this.#clauses.get(operation) ?? []),
      ...(condition === null || condition === undefined
        ? []
        : [condition === "slow" ? "it is slow" : "its handler fails"]),
      ...(abortAfterMs === undefined || waitsUntilFired ? [] : [`its client disconnects after ${abortAfterMs} ms`]),
    ];
    const previous = this.#sent.findLast((one) => one.operation === operation);
    const isAsBefore = previous !== undefined && variantWords(previous).join() === variantWords(attempt).join();
    const traits = [...(previous ? [] : this.#identity(attempt)), ...(isAsBefore ? [] : variantWords(attempt))];
    const words = [
      `${this.#letter(operation)}${this.#hasSent(attempt) ? again : ""}`,
      ...(traits.length > 0 ? [`with ${traits.join(" and ")}`] : []),
      ...(this.#wording.namesReplicas && replica >= 0 ? [`to replica ${replica}`] : []),
      ...(clauses.length > 0 ? [`(${clauses.join("; ")})`] : []),
    ];
    this.#isLastFaulted = clauses.length > 0;
    this.#clauses.delete(operation);
    this.#sent.push(attempt);
    return words.join(" ");
  }

  /** Describes how a new operation's key, user, and endpoint differ from those of earlier operations. */
  #identity(attempt: AttemptPlan): string[] {
    const key = plannedKey(attempt);
    const owner = this.#sent.find((one) => plannedKey(one) === key);
    const other = owner ?? this.#sent[0];
    const differences = [
      ...(other && other.caller !== attempt.caller ? [`another user (${attempt.caller})`] : []),
      ...(other && other.endpoint !== attempt.endpoint ? [`another operation (${attempt.endpoint})`] : []),
      ...(attempt.onOtherResource ? ["another resource"] : []),
    ];
    if (key === null) return ["no key", ...differences];
    if (owner !== undefined) return [`the key of ${this.#letter(owner.operation)}`, ...differences];
    if (/^\$\{uuid:[^}]+\}$/.test(key)) return other === undefined ? [] : ["another key", ...differences];
    const shown = key.replace(/\$\{[^}]+\}/g, "…");
    return [
      `the key ${JSON.stringify(shown.length > KEY_CHARACTERS ? `…${shown.slice(-KEY_CHARACTERS)}` : shown)}`,
      ...differences,
    ];
  }

  #letter(operation: string): string {
    return this.#wording.letters.get(operation) ?? "A";
  }
}

function variantWords({ payload, withQuery, forged, credential, signedMsAgo, large }: AttemptPlan): string[] {
  const payloads: Readonly<Record<string, string>> = {
    spelling: `the payload in another serialization${payload?.kind === "spelling" ? ` (${payload.name})` : ""}`,
    changed: `another ${payload?.kind === "changed" ? payload.field : "field"}`,
    other: "another payload",
    compensated: "the payload that fails after its charge",
    invalid: payload && "eventOf" in payload ? "the event of another endpoint" : "an invalid payload",
    pair: `the ${payload?.kind === "pair" ? payload.side : "first"} payload of a pair`,
  };
  return [
    hasSharedText(payload) ? "a fixed text in place of its marker" : payloads[payload?.kind ?? ""],
    withQuery && "a query",
    forged && `the internal header ${forged.join(", ")}`,
    credential !== undefined && "another credential",
    signedMsAgo !== undefined && `an age of ${Math.round(signedMsAgo / 1000)} s`,
    large && "a large response",
  ].filter((words) => typeof words === "string");
}
