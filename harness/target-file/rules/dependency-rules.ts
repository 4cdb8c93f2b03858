/** Validates `dependencies`. Each must define how its mock responds, and the service must be given its address. */

import { isMap } from "../../core/json.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { namesIn, URL_PARTS, withoutParts } from "../../core/placeholder.ts";
import { STRIPE_EVENTS, sharedPortIn } from "../../model/target/target-dependencies.ts";
import { type Json, mapIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";
import { startTexts } from "../start-texts.ts";

const NAME = /^[A-Za-z]\w*$/;
/** Maps each preset-specific setting to the preset that supports it. */
const PRESET_OF = {
  searchLagMs: "stripe",
  oneAccount: "stripe",
  webhook: "stripe",
  starttls: "smtp",
};

export function dependencyRules(file: Json): readonly Mistake[] {
  const entries = Object.entries(mapIn(file, ["dependencies"]));
  if (entries.length > 0 && file["start"] === undefined) {
    const problem =
      "found `dependencies` without `start`, expected both: only a service that Idemproof starts can call them";
    return [{ path: ["dependencies"], isName: true, problem }];
  }
  const used = withoutParts(startTexts(file).flatMap(({ text }) => namesIn(text)));
  return entries.flatMap(([name, one], index) => {
    const earlier = entries.slice(0, index).map(([, other]) => (isMap(other) ? other["host"] : undefined));
    const problem = isMap(one)
      ? (badName(name) ?? badKeys(one, earlier) ?? badRoutes(one) ?? badPort(one, used) ?? unused(name, one, used))
      : null;
    return problem === null ? unknownEvents(file, name) : { path: ["dependencies", name], isName: true, problem };
  });
}

/**
 * Returns why `${name}` has no value, or null if it has one. Returns undefined if the name belongs to neither a
 * dependency nor the proxy.
 */
export function dependencyNameProblem(name: string, file: Json): string | null | undefined {
  const [kind, which = "", part] = name.split(".");
  const all = mapIn(file, ["dependencies"]);
  if (kind === "proxy" && ["", "ca", "host", "port"].includes(which))
    return Object.values(all).some(
      (one) => isMap(one) && ("host" in one || (which === "ca" && one["starttls"] === true)),
    )
      ? null
      : "expected a dependency with `host` too";
  if (kind !== "dependency") return undefined;
  if (Object.hasOwn(all, which) && (part === undefined || part === "host" || part === "port")) return null;
  if (Object.hasOwn(all, which)) return `expected \${dependency.${which}}, or its host or port`;
  return `expected the name of an entry in \`dependencies\`${suggestion(which, Object.keys(all))}`;
}

/** Rejects unknown event types, because a misspelt type would never be tested. */
function unknownEvents(file: Json, name: string): readonly Mistake[] {
  const path = ["dependencies", name, "webhook"];
  return [mapIn(file, path)["events"] ?? []].flat().flatMap((type, index) => {
    if (typeof type !== "string" || STRIPE_EVENTS.includes(type)) return [];
    const hint = suggestion(type, STRIPE_EVENTS) || `: ${STRIPE_EVENTS.join(", ")}`;
    return {
      path: [...path, "events", index],
      problem: `found ${type}, expected an event that the preset makes${hint}`,
    };
  });
}

function badName(name: string): string | null {
  if (URL_PARTS.some((part) => part === name))
    return `found the name ${name}, which means a part of a URL, expected another one`;
  return NAME.test(name) ? null : `found the name ${JSON.stringify(name)}, expected letters, digits and underscores`;
}

function badKeys(one: Json, earlierHosts: readonly unknown[]): string | null {
  const has = (key: string): boolean => one[key] !== undefined;
  if (!["preset", "respond", "openapi", "forward"].some(has))
    return "found no way to respond to calls, expected `preset`, `respond`, `openapi`, or `forward`";
  const rival = has("openapi") ? ["preset", "forward"].find(has) : undefined;
  if (rival !== undefined) return `found \`openapi\` and \`${rival}\`, expected one of them`;
  if (has("preset") && has("forward"))
    return "found `preset` and `forward`, expected one of them: to forward with keys, add `key: { header: Idempotency-Key }`";
  const ofHttp = one["preset"] === "smtp" ? ["respond", "key", "host", "safe"].find(has) : undefined;
  if (ofHttp !== undefined)
    return `found \`${ofHttp}\` with the preset smtp, expected it only for a dependency that speaks HTTP`;
  const [key, preset] = Object.entries(PRESET_OF).find(([key, id]) => has(key) && one["preset"] !== id) ?? [];
  if (key !== undefined) return `found \`${key}\`, expected it only with \`preset: ${preset}\``;
  if (has("host") && earlierHosts.includes(one["host"]))
    return `found the host ${one["host"]} again, expected one dependency for each host`;
  return null;
}

function badRoutes(one: Json): string | null {
  const routes = (key: string): readonly unknown[] => [one[key] ?? []].flat();
  for (const other of ["safe", "optional"]) {
    const both = routes("required").find((route) => routes(other).includes(route));
    if (both !== undefined) return `found ${both} in \`required\` and in \`${other}\`, expected it in one of them`;
  }
  return null;
}

function badPort({ forward }: Json, used: ReadonlySet<string>): string | null {
  const port = sharedPortIn(String(forward));
  if (port === undefined || used.has(port)) return null;
  const hint = suggestion(port, [...used]);
  return `found \${${port}} only in \`forward\`, expected it also in \`start\`, for the server that listens there${hint}`;
}

function unused(name: string, one: Json, used: ReadonlySet<string>): string | null {
  if (one["host"] !== undefined || used.has(`dependency.${name}`)) return null;
  return `found no \${dependency.${name}} in \`start\`, expected it there, or \`host\` for an SDK with a fixed address`;
}
