/** Proposes the `dependencies` section of the target file, with a mock for each `${dependency.NAME}` in `start`. */
import { namesIn } from "../../core/placeholder.ts";
import type { Written } from "../../http/samples/sample.ts";
import { GUESSED_BODY } from "../../model/target/target-dependencies.ts";

export const STRIPE_BY_HOST = { preset: "stripe", host: "api.stripe.com" };

export function dependenciesIn(start: Written): Written {
  const names = namesIn(JSON.stringify(start)).flatMap((name) => /^dependency\.(\w+)/.exec(name)?.[1] ?? []);
  return Object.fromEntries(names.map((name) => [name, standInFor(name)]));
}

export function standInFor(name: string): Written {
  if (name === "stripe" || name === "smtp") return { preset: name };
  return { respond: { "POST /*": { body: GUESSED_BODY } } };
}
