/** What `init` shows before it starts a service. */

import { escaped } from "../../core/escaped.ts";
import { placeLines } from "../../detect/proposal/place-lines.ts";
import type { Given } from "../../detect/proposal/proposal.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { InitOptions } from "./init-options.ts";
import type { Service } from "./init-project.ts";

/** The user's own variables and files are left out, because they may hold secrets. */
export function planText(given: Given, { title, notes }: Service, options: InitOptions): string {
  const { readyMs: _, files: __, env: ___, ...steps } = mapIn(given.place, ["start"]);
  const own = [
    ...Object.keys(mapIn(given.own, ["start", "env"])),
    ...(options.env ?? []).map((one) => one.split("=")[0]),
  ];
  const env = Object.entries(mapIn(given.place, ["start", "env"])).filter(([name]) => !own.includes(name));
  const dependencies = Object.entries(mapIn(given.place, ["dependencies"])).filter(
    ([, one]) => !("forward" in mapIn(one, [])),
  );
  const place = { start: { ...steps, env: Object.fromEntries(env) }, dependencies: Object.fromEntries(dependencies) };
  const lines = [
    ...(title === undefined ? [] : [`found ${title}`]),
    ...placeLines({ ...given, place, workers: [] }).map((line) => `  ${line}`),
    ...notes,
  ];
  return withoutEnvironment(`${lines.map((line) => escaped(line)).join("\n")}\n`);
}
