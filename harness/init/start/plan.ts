/** Formats the plan that `init` prints before it starts a service. */

import { escaped } from "../../core/escaped.ts";
import type { Written } from "../../http/samples/sample.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { InitOptions } from "../options.ts";
import { scriptsRunBy, withoutSecrets } from "../project/stacks/package-scripts.ts";
import { placeLines } from "../proposal/place-lines.ts";
import type { Given } from "../proposal/proposal.ts";
import { textsIn } from "./project.ts";
import type { Service } from "./service.ts";

/** Matches a value or a URL that has only placeholders, such as `${redis}`, and so holds no secret. */
const ONLY_PLACEHOLDERS = /^([a-z][a-z\d+]*:\/\/)?(\$\{[\w.-]+(:\w+)?\}[:@/]?)+$/;
/** A PEM key, also in Base64, would fill the screen. */
const PEM = /^(-----BEGIN|LS0tLS1CRUdJT)/;

/** The plan hides the user's variable values and `start.files`, because they may hold secrets. */
export function planText(
  given: Given,
  { title, notes, project }: Service,
  options: InitOptions,
  noSandbox: string | null,
): string {
  const { readyMs: _, files: __, env: ___, ...steps } = mapIn(given.place, ["start"]);
  const own = [
    ...Object.keys(mapIn(given.own, ["start", "env"])),
    ...(options.env ?? []).map((one) => one.split("=")[0]),
  ];
  const env = Object.entries(mapIn(given.place, ["start", "env"])).map(([name, value]) => [
    name,
    own.includes(name) && !ONLY_PLACEHOLDERS.test(String(value))
      ? "(not shown)"
      : PEM.test(String(value))
        ? "(a key for tests)"
        : value,
  ]);
  const dependencies = Object.entries(mapIn(given.place, ["dependencies"])).filter(
    ([, one]) => !("forward" in mapIn(one, [])),
  );
  const place = { start: { ...steps, env: Object.fromEntries(env) }, dependencies: Object.fromEntries(dependencies) };
  const lines = [
    ...(title === undefined ? [] : [`found ${title}`]),
    ...placeLines({ ...given, place, workers: [] }).map((line) => `  ${line}`),
    ...scriptLines(project.files, steps),
    ...notes,
    ...(noSandbox === null
      ? []
      : [`this machine has no sandbox, so start.sandbox only copies the project here: ${noSandbox}`]),
    ...(valueIn(given.own, ["start", "sandbox"]) === false
      ? ["init uses the sandbox. Your file keeps `sandbox: false`"]
      : []),
  ];
  return withoutEnvironment(`${lines.map((line) => escaped(line)).join("\n")}\n`);
}

function scriptLines(files: ProjectFiles, steps: Written): readonly string[] {
  const scripts = scriptsRunBy(files, textsIn(steps).join("\n"));
  const lines = scripts.map(({ name, text }) => `  ${name}: ${withoutSecrets(text)}`);
  return lines.length === 0 ? [] : ["these commands run scripts of package.json:", ...lines];
}
