/** The summary that `init` prints when it finishes. */

import { ownCommand } from "../api/own-command.ts";
import { environmentArguments } from "../api/run/backends.ts";
import { counted } from "../core/counted.ts";
import { shellWord } from "../core/shell-word.ts";
import { oneLine } from "../http/shown-response.ts";
import { YamlSource } from "../target-file/text/yaml-source.ts";
import { databaseOf, type InitOptions } from "./options.ts";

export interface Summary {
  /** The written file, or null if no request writes. */
  readonly file: string | null;
  readonly requests: number;
  readonly operations: readonly string[];
  readonly journeys?: readonly string[];
  readonly notes: readonly string[];
  /** The refusal by the service that would stop a run of the file from beginning. */
  readonly refusal?: string;
  /** Tells the user how to fix the cause of `refusal`. */
  readonly advice?: string;
  /** The environment variables that the target file needs, and that were not set when `init` began. */
  readonly variables?: readonly string[];
  /** True if the file is a draft with only `start`, so the user must still name a request. */
  readonly needsRequest?: true;
  /** True if `init` did not fill the snapshot files because the service is too slow. The first run then fills them. */
  readonly lacksSnapshots?: true;
}

export const NOTHING_SEEN = { requests: 0, operations: [], notes: [] };

/** The `${env:NAME}` variables that the target file `text` uses and `env` lacks. */
export function unsetVariables(text: string, env: NodeJS.ProcessEnv): readonly string[] {
  const names = JSON.stringify(new YamlSource(text).value ?? "").match(/(?<=(?<!\$)\$\{env:)\w+/g) ?? [];
  return [...new Set(names)].filter((name) => !env[name]);
}

export function summaryText(summary: Summary, options: InitOptions, isStarted: boolean): string {
  const { file, requests, operations, journeys } = summary;
  const notes = summary.notes.map(oneLine);
  if (file === null) return [...notes, "wrote no file: there is no key to test"].join("\n");
  if (summary.needsRequest) {
    const next = `${ownCommand("init")} ${shellWord(file)} --request 'POST /orders' --body '{"amount": 100}'`;
    return [...notes, `wrote a draft to ${file}`, `next, with your own request or an OpenAPI document: ${next}`].join(
      "\n",
    );
  }
  if (summary.refusal !== undefined) return [...notes, `wrote ${file}, which does not run yet`].join("\n");
  const environment =
    isStarted && options.database !== undefined ? environmentArguments({ database: databaseOf(options, true) }) : [];
  const words = [
    file,
    "--quick",
    ...(summary.lacksSnapshots ? ["--update-routes"] : []),
    ...environment,
    ...(options.allowHost ?? []).flatMap((host) => ["--allow-host", host]),
  ];
  return [
    ...notes,
    `wrote ${file} with ${journeys ? counted(journeys.length, "journey") : counted(operations.length, "operation")} after ${counted(requests, "request")}`,
    `${options.run ? "a quick run follows. To repeat it" : "next"}: ${(summary.variables ?? []).map((name) => `${name}=… `).join("")}${ownCommand()} ${words.map(shellWord).join(" ")}`,
  ].join("\n");
}
