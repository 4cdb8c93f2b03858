/**
 * Formats an attempt as a command to paste: `curl`, or `rabbitmqadmin` for a message. The command reads the callers'
 * secrets from environment variables.
 */

import { shellWord } from "../../core/shell-word.ts";
import type { RunFacts } from "../../model/run/event.ts";
import type { DirectSource } from "../../model/run/replay-settings.ts";
import { isCommand } from "../../model/target/command.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { REDACTED } from "../../model/target/secrets.ts";
import type { ShownAttempt } from "./shown-attempt.ts";

export function curlOf({ request, caller, replica }: ShownAttempt, run: RunFacts): string {
  if (request.method === "PUBLISH") return publishing(request);
  if (isCommand(request)) return request.path;
  const base = (run.urls[replica % Math.max(run.urls.length, 1)] ?? "http://localhost").replace(/\/$/, "");
  const own = new Set((run.callerHeaders[caller] ?? []).map((name) => name.toLowerCase()));
  const headers = Object.entries(request.headers).map(([name, value]) =>
    own.has(name) ? `-H "${name}: $${variableOf(caller, name)}"` : `-H ${quoted(`${name}: ${value}`)}`,
  );
  const body = request.body === "" ? [] : [`--data-raw ${quoted(request.body)}`];
  // `-g` stops curl from expanding brackets and braces into a list of URLs.
  const output = /[[{]/.test(base + request.path) ? "-ig" : "-i";
  const source = run.recipe?.source;
  const options = [output, ...(source?.kind === "direct" ? connectionWords(source.connection) : [])].join(" ");
  return [`curl ${options} -X ${request.method} ${quoted(base + request.path)}`, ...headers, ...body].join(" ");
}

/** The options of `--curl` for TLS and proxies, quoted for a shell. `…` stands for a password. */
export function connectionWords(connection: DirectSource["connection"] = []): readonly string[] {
  return connection.map(({ name, value }) => {
    const flag = shellWord(`--${name}`);
    const word = shellWord(value.replace(REDACTED, "…")).replaceAll(/\$\{env:(\w+)\}/g, `'"$$$1"'`);
    return /insecure|location/.test(name) ? flag : `${flag} ${word}`;
  });
}

function publishing({ path: queue, headers, body }: HttpRequest): string {
  const id = headers["message-id"];
  const properties = id === undefined ? [] : [`properties=${quoted(JSON.stringify({ message_id: id }))}`];
  const parts = [`exchange=amq.default`, `routing_key=${quoted(queue)}`, ...properties, `payload=${quoted(body)}`];
  return ["rabbitmqadmin publish", ...parts].join(" ");
}

/** The environment variable from which the curl commands take a header of a caller. */
export function variableOf(caller: string, header: string): string {
  return `${caller}_${header}`.toUpperCase().replace(/[^A-Z0-9]/g, "_");
}

export function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
