/** Writes the recorded credentials that are no secrets as they are, so that a run needs no variable for them. */
import { isPublished } from "../../detect/project/published-values.ts";
import type { Learned } from "../../detect/traffic/learn.ts";

export function withPublished(learned: Learned, directory: string): { learned: Learned; notes: readonly string[] } {
  const published = learned.variables.filter(({ value }) => isPublished(directory, value));
  if (published.length === 0) return { learned, notes: [] };
  const plain = (text: string): string =>
    published.reduce((one, { name, value }) => one.replaceAll(`\${env:${name}}`, () => value), text);
  return {
    learned: { ...withTexts(learned, plain), variables: learned.variables.filter((one) => !published.includes(one)) },
    notes: published.map(({ place }) => `the file holds ${place}, because the project has committed it as sample data`),
  };
}

function withTexts<Value>(value: Value, change: (text: string) => string): Value {
  if (typeof value === "string") return change(value) as Value;
  if (Array.isArray(value)) return value.map((one) => withTexts(one, change)) as Value;
  if (!value || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withTexts(one, change)])) as Value;
}
