/** Upgrades what reproduces a failure: its command, the plans of its trials, and the requests of its script. */
import type { Recipe, Tried } from "../../model/run/recipe.ts";
import type { ResponsePlace, ScriptRequest, ScriptRequests, ScriptSignature } from "../../model/run/script-plan.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import type { Lacking } from "./lacking.ts";

/** A request of 0.9.0. */
interface StoredRequest extends ScriptRequest {
  /** Like `takes`, with the fields as `responseFields` names them. */
  readonly saves?: Readonly<Record<string, string>>;
  /** How to make `{{signature}}`. */
  readonly hmac?: ScriptSignature;
}

export function upgradedPlan(plan: Lacking<TrialPlan, "phrases">): TrialPlan {
  return { ...plan, phrases: plan.phrases ?? plan.words.split(", then ") };
}

export function upgradedRecipe(stored: object): Recipe {
  const recipe = stored as Recipe;
  return { ...withPlans(recipe), controls: recipe.controls.map(withPlans) };
}

function withPlans<Steps extends Tried>(tried: Steps): Steps {
  const steps = tried.steps.map((step) =>
    step.do === "related" && step.only
      ? { ...step, only: { ...step.only, trials: step.only.trials.map(upgradedPlan) } }
      : step,
  );
  return { ...tried, steps };
}

export function upgradedScript<Script extends ScriptRequests>(script: Script): Script {
  return {
    ...script,
    setup: script.setup.map(upgradedRequest),
    requests: script.requests.map(upgradedRequest),
    reads: script.reads.map(upgradedRequest),
  };
}

function upgradedRequest({ saves = {}, hmac, ...request }: StoredRequest): ScriptRequest {
  const takes = Object.entries(saves).map(([name, field]) => [name, placeOf(field)]);
  const headers = Object.entries(request.headers).map(([name, value]) => [
    name,
    value.replaceAll("{{signature}}", "{{signature0}}"),
  ]);
  return {
    ...request,
    ...(takes.length > 0 && { takes: Object.fromEntries(takes) }),
    ...(hmac && { headers: Object.fromEntries(headers), signatures: [hmac] }),
  };
}

/** Each pattern finds the value that `responseFields` lists under the field. If there are several, that is the last. */
function placeOf(field: string): ResponsePlace {
  const [, source, rest = ""] = /^(cookie|input|location)\/(.*)$/s.exec(field) ?? [];
  const name = rest.replace(/\W/g, "\\$&");
  if (source === "cookie") return { header: "set-cookie", field: `^(?:.*, )?${name}=([^;,]*)` };
  if (source === "input") return { field: `^.*<(?=[^<>]* name="${name}")[^<>]* (?:value|content)="([^"]+)` };
  if (source === "location") return { header: "location", field: `^(?:[^/?]*[/?]){${name}}([^/?]*)` };
  // The empty field is a body that consists of one JSON value.
  return { field: field || '^\\s*"?(.*?)"?\\s*$' };
}
