/**
 * Formats a plan as one line per step, so that a review shows how a change affects plans. It omits the defaults: the
 * target's first operation, its first caller, alternating replicas, and a separate key and marker per operation.
 */
import type { FaultStep } from "../../model/run/fault.ts";
import type { AttemptPlan, Plan, Step } from "../../model/run/scenario.ts";
import type { Payload } from "../../model/target/operation.ts";
import { abridged } from "./abridged.ts";
import type { TargetFacts } from "./plan-contexts.ts";

const UUID_KEY = /^\$\{uuid:([^}]+)\}$/;

export function planText(plan: Plan, facts: TargetFacts): string {
  if ("skip" in plan) return `skipped: ${plan.skip}`;
  if ("lacking" in plan) return `lacking: ${plan.lacking}`;
  return stepsText(plan, facts);
}

function stepsText(steps: readonly Step[], facts: TargetFacts): string {
  const lines = steps.map((step) => stepText(step, facts));
  return abridged(lines, "\n…\n").join("\n");
}

function stepText(step: Step, facts: TargetFacts): string {
  switch (step.do) {
    case "send":
    case "persist":
      return sendingText(step.do, step, [step.only && `only ${step.only}`], facts);
    case "start":
      return sendingText("start", step, [step.until && `until ${step.until}`], facts);
    case "burst":
      return sendingText(
        "burst",
        step,
        [
          step.barrier,
          step.only && `only ${step.only}`,
          step.mayMiss && "may miss",
          step.meetsHolders && "meets holders",
        ],
        facts,
      );
    case "related":
      return `the trials of each group with ${step.kind}, ${step.rounds} rounds of each race`;
    case "interleavings":
      return step.cases
        .map(({ start, pair }) => {
          const [first, second] = pair.map((one) => `${one.operation}${aboutText(one, facts)}`);
          return `interleavings from a ${start} key: ${first} and ${second}`;
        })
        .join("\n");
    case "during":
      return duringText(step, facts);
    case "while-fired":
      return [
        `while-fired:\n${indented(stepsText(step.injections, facts))}`,
        ...(step.inTime ? [`in time:\n${indented(stepsText(step.inTime, facts))}`] : []),
      ].join("\n");
    case "together":
      return step.lanes.map((lane) => `lane:\n${indented(stepsText(lane, facts))}`).join("\n");
    case "wait":
      return `wait ${step.ms} ms`;
    case "settle":
      return `settle${step.untilBack ? " when the job is back" : ""}, quiet for ${step.quietMs} ms`;
    case "join":
    case "until-fired":
    case "observe":
      return step.do;
  }
}

function sendingText(
  verb: string,
  { attempts }: { readonly attempts: readonly AttemptPlan[] },
  options: readonly (string | false | undefined)[],
  facts: TargetFacts,
): string {
  const given = options.filter(Boolean).join(", ");
  const named = attempts.map((attempt) => ({ name: attempt.operation, after: aboutText(attempt, facts) }));
  return `${verb}${given && ` [${given}]`} ${grouped(named)}`;
}

/** Formats nested faults around the same steps on separate lines, with the outermost first. */
function duringText(step: Extract<Step, { do: "during" }>, facts: TargetFacts): string {
  const faults = [step.fault];
  let { steps } = step;
  for (let [inner] = steps; steps.length === 1 && inner?.do === "during"; [inner] = steps) {
    faults.push(inner.fault);
    steps = inner.steps;
  }
  const lines = `${faultLines(faults).join("\n   and ")}${step.afterSuccessOf ? ", if the first has a success" : ""}`;
  return steps.length === 0 ? `during ${lines}` : `during ${lines}:\n${indented(stepsText(steps, facts))}`;
}

/** Returns one line per kind of fault, which lists the operations that get that fault. */
function faultLines(faults: readonly FaultStep[]): readonly string[] {
  const named = faults.map((fault) => ({
    before: `${faultText(fault)} `,
    name: fault.at?.operation ?? ("operation" in fault ? fault.operation : ""),
  }));
  const kinds = [...new Set(named.map(({ before }) => before))];
  return kinds.map((kind) => {
    const names = named.flatMap(({ before, name }) => (before === kind ? [{ name }] : []));
    return `${kind}${grouped(names)}`.trimEnd();
  });
}

function faultText(step: FaultStep): string {
  const behaviours = "behaviours" in step ? step.behaviours : [];
  const parts = [
    step.fault,
    "ms" in step && `${step.ms} ms`,
    "moment" in step && `moment ${step.moment}`,
    step.statement !== undefined && `at statement ${step.statement}`,
    step.database !== undefined && `at ${step.database}`,
    "link" in step && `on the ${step.link} link`,
    behaviours.map((one) => ("ms" in one ? `${one.do} ${one.ms} ms` : one.do)).join(", then "),
    step.replica !== undefined && `on replica ${step.replica}`,
    step.at && `at ${step.at.phase}${step.at.pass === 1 ? "" : ` (pass ${step.at.pass})`}`,
    (step.at || "operation" in step) && "of",
  ];
  return parts.filter(Boolean).join(" ");
}

interface Named {
  readonly name: string;
  /** The text that follows the name. */
  readonly after?: string;
}

/** Prints only once what consecutive entries share: the text after their names, and a name's prefix up to a colon. */
function grouped(all: readonly Named[]): string {
  const groups: { readonly after: string; readonly names: string[] }[] = [];
  for (const { name, after = "" } of all) {
    const last = groups.at(-1);
    if (last?.after === after) last.names.push(name);
    else groups.push({ after, names: [name] });
  }
  return abridged(groups.map(({ after, names }) => namesText(names) + after)).join(", ");
}

function namesText(names: readonly string[]): string {
  const short = abridged(names);
  const beginnings = short.map((name) => /^.*?: /.exec(name)?.[0] ?? "");
  return short
    .map((name, index) => {
      const beginning = beginnings[index] ?? "";
      const isRepeated = beginning !== "" && beginnings[index - 1] === beginning;
      return isRepeated ? ` / ${name.slice(beginning.length)}` : `${index === 0 ? "" : ", "}${name}`;
    })
    .join("");
}

function aboutText(attempt: AttemptPlan, { endpoints, callers }: TargetFacts): string {
  const { endpoint, caller, key, reference, payload, replica, condition, malformed, abortAfterMs } = attempt;
  const parts = [
    ...(endpoint === endpoints[0].name ? [] : [endpoint]),
    ...(caller === callers[0] ? [] : [`by ${caller}`]),
    ...(key === undefined ? [] : [keyText(key)]),
    ...(malformed === undefined ? [] : [`malformed: ${malformed}`]),
    ...(reference === undefined ? [] : [`marker of ${reference}`]),
    ...(payload === undefined ? [] : [payloadText(payload)]),
    ...(attempt.withQuery ? ["with query"] : []),
    ...(attempt.forged ? [`forged ${attempt.forged.join(", ")}`] : []),
    ...(attempt.credential === undefined ? [] : [`credential ${attempt.credential + 2}`]),
    ...(attempt.large ? ["large response"] : []),
    ...(condition === undefined ? [] : [condition]),
    ...(replica === undefined ? [] : [`replica ${replica}`]),
    ...(attempt.afterJob ? ["after its job"] : []),
    ...(attempt.throughLink ? ["through link"] : []),
    ...(abortAfterMs === undefined ? [] : [`aborts after ${abortAfterMs} ms`]),
    ...(attempt.waitsUntilFired ? ["once fired"] : []),
    ...(attempt.stopsAtSuccess ? ["stops"] : []),
  ];
  return parts.length === 0 ? "" : ` (${parts.join(", ")})`;
}

const KEY_CHARACTERS_MAX = 40;

function keyText(key: string | null): string {
  if (key === null) return "no key";
  const [, operation] = UUID_KEY.exec(key) ?? [];
  if (operation !== undefined) return `key of ${operation}`;
  if (key.length <= KEY_CHARACTERS_MAX) return `key ${JSON.stringify(key)}`;
  return `key ${JSON.stringify(key.slice(0, KEY_CHARACTERS_MAX / 2))} … ${JSON.stringify(key.slice(-1))}, ${key.length} characters`;
}

function payloadText(payload: Payload): string {
  switch (payload.kind) {
    case "spelling":
      return `${payload.name} spelling`;
    case "changed":
      return `${payload.field} changed${payload.variation === undefined ? "" : `: ${payload.variation}`}`;
    case "pair":
      return `${payload.side} of pair ${payload.index}`;
    case "original":
    case "other":
    case "invalid":
    case "compensated":
      return `${payload.kind} payload`;
  }
}

function indented(text: string): string {
  return text.replace(/^/gm, "  ");
}
