/**
 * Looks for a header with an unknown name that identifies the user, such as `X-Shop`. Suppose another value of that
 * header changes the request's effect, but gets a replay if the key was already used. That is a defect only if the
 * header identifies the user, so the run asks about it.
 */

import { sequenceTrial } from "../../../plans/route-plans.ts";
import { holds } from "../../../play/state/checkpoint.ts";
import { isCredentialOf } from "../../../record/credential-headers.ts";
import { DISTINCT_CHARACTERS, headerParts, type RequestPart } from "../../../record/identity/request-parts.ts";
import { settingsOf } from "../../experiments/life/key-life.ts";
import { effectAlone } from "../../experiments/requests/lone-effect.ts";
import { copyOf } from "../../experiments/requests/variants.ts";
import { ask, wrongPlayOf } from "../../experiments/unpromised.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";

/** Limits the values of one header that are tried, because each one costs a play. */
const VALUES_MAX = 2;

export async function askAboutUserHeaders(route: JourneyRoute): Promise<void> {
  const { request, run } = route;
  const answered = Object.keys(settingsOf(route).userHeaders ?? {}).map((name) => name.toLowerCase());
  for (const header of headerParts(request.request)) {
    const name = header.name.toLowerCase();
    if (header.value === request.key || isCredentialOf(request, name) || answered.includes(name)) continue;
    if (!(await sharesKeys(route, header))) continue;
    const lineOf = (isUser: boolean): string => `journeys.${run.facts.journey}.userHeaders.${name}: ${isUser}`;
    ask(route, "user", {
      name: `the header ${name}`,
      harms: ["lost"],
      message: `another \`${name}\` changes the effect of ${request.route}, but under a used key that request neither runs nor is refused. What does that header mean?`,
      choices: [
        { when: "if that header names the user", line: lineOf(true) },
        { when: "if a retry may change it", line: lineOf(false) },
      ],
    });
  }
}

async function sharesKeys(route: JourneyRoute, header: RequestPart): Promise<boolean> {
  const { request } = route;
  for (const [at, value] of otherValuesOf(route, header).entries()) {
    const other = copyOf(request, `with ${header.name} #${at + 2}`, header.setIn(request.request, value));
    if ((await effectAlone(route, other)) !== "other") continue;
    const sent = [request.name, join(route, other)];
    const plan = sequenceTrial("variation", sent, { expects: [[request.name], sent] });
    return (await wrongPlayOf(route, plan)) !== undefined;
  }
  return false;
}

/**
 * Lists the other recorded values of a header, if the header may identify a user.
 * Long values that are new in each request, such as trace ids, do not qualify.
 * A user's id would also occur in other requests, in the stored data, or in an earlier response.
 */
function otherValuesOf({ request, all }: JourneyRoute, { name, value }: RequestPart): readonly string[] {
  const values = all.flatMap((one) => one.request.headers[name.toLowerCase()] ?? []);
  const distinct = new Set(values);
  const others = [...distinct].filter((one) => one !== request.request.headers[name.toLowerCase()]);
  const text = String(value);
  const isIssued = all.slice(0, all.indexOf(request)).some(({ response }) => response.body.text.includes(text));
  const isKnown = text.length < DISTINCT_CHARACTERS || text.includes("@") || isIssued;
  const mayBeUser = others.length > 0 && (isKnown || distinct.size < values.length || holds(request.before, text));
  return mayBeUser ? others.slice(0, VALUES_MAX) : [];
}
