/** Rules for how Idemproof reaches a target: it starts the target, or the target is already running. */

import { isMap } from "../../core/json.ts";
import { nearestName } from "../../core/nearest-name.ts";
import { start as startSchema } from "../../model/target/target-start.ts";
import { takesOnlyMessages } from "../deliveries.ts";
import { type Json, valueIn } from "../file-value.ts";
import { found, type Mistake } from "../mistake.ts";
import { namesGivenToReplicas } from "../start-texts.ts";
import { withoutKeyLayer } from "./baseline-rule.ts";
import { composeRules, usesCompose } from "./compose-rules.ts";
import { startNameRules } from "./start-names.ts";

export function startRules(file: Json): readonly Mistake[] {
  return [
    ...startOrUrls(file),
    ...composeRules(file),
    ...startNameRules(file),
    ...port(file),
    ...ready(file),
    ...http2Port(file),
    ...withoutKeyLayer(file, ["start", "baseline"], ["command", "env"]),
  ];
}

function startOrUrls(file: Json): readonly Mistake[] {
  const { start, urls } = file;
  if ((start === undefined) !== (urls === undefined)) return [];
  const isMisspelt = Object.keys(file).some((name) => nearestName(name, ["start", "urls"]) !== undefined);
  if (start === undefined && isMisspelt) return [];
  const amount = start === undefined ? "neither `start` nor `urls`" : "both `start` and `urls`";
  const expected = "`start` (Idemproof starts the service) or `urls` (it is already running)";
  return [{ path: start === undefined ? [] : ["urls"], problem: `found ${amount}, expected ${expected}` }];
}

/** Whether the target only consumes queue messages, and so gets no HTTP requests. */
function isConsumer(file: Json): boolean {
  return file["operations"] === undefined && takesOnlyMessages(file);
}

function ready(file: Json): readonly Mistake[] {
  const { start } = file;
  if (!isMap(start) || start["ready"] !== undefined || isConsumer(file)) return [];
  const isMisspelt = (name: string) => !(name in startSchema.shape) && nearestName(name, ["ready"]) !== undefined;
  if (Object.keys(start).some(isMisspelt)) return [];
  const problem =
    "found no `ready`, expected a request that gets a 2xx from a replica, such as GET /health. `idemproof init` with this file finds one";
  return [{ path: ["start"], isName: true, problem }];
}

function port(file: Json): readonly Mistake[] {
  const isStarted = typeof valueIn(file, ["start", "command"]) === "string";
  if (!isStarted || namesGivenToReplicas(file).has("port")) return [];
  if (isConsumer(file) && valueIn(file, ["start", "ready"]) === undefined) return [];
  const problem =
    'found no ${port} in env or command, expected a line such as PORT: "${port}" in env: Idemproof sends its requests to that port';
  return [{ path: ["start"], isName: true, problem }];
}

function http2Port(file: Json): readonly Mistake[] {
  const { http2 } = file;
  if (http2 === undefined || usesCompose(file)) return [];
  const isOurs = http2 === "${http2Port}";
  const problemIs = (problem: string): readonly Mistake[] => [{ path: ["http2"], problem }];
  if (!isMap(file["start"])) {
    return isOurs ? problemIs("found ${http2Port}, expected URLs: Idemproof does not start this service") : [];
  }
  if (!isOurs) return problemIs(`found ${found(http2)}, expected \${http2Port}: Idemproof starts this service`);
  if (namesGivenToReplicas(file).has("http2Port")) return [];
  return problemIs(
    "found no ${http2Port} in start.env or start.command, expected it there: the service must listen on that port too",
  );
}
