/**
 * Turns a plan into steps without sending a request. Each request has its most likely form, and takes its ids from the
 * documented responses of earlier ones.
 */

import { ranked, writtenRequest } from "../../http/samples/sample.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { Names } from "../../journeys/recordings/linking/step.ts";
import type { SavedStep } from "../../model/target/journeys.ts";
import type { SetupRequest } from "../../model/target/setup.ts";
import { isAccount, type LeftOut, type Plan, type Planned, STAGES, TOKEN, UNIQUE } from "../requests/plan.ts";
import { idAmong, thingOf, withReferences } from "../requests/references.ts";

export interface Step extends SavedStep {
  /** The method and path, such as `POST /orders/{id}/pay`. */
  readonly line: string;
  readonly isNamed: boolean;
  /** The step is a sign-up or a login, which a caller sends only once. */
  readonly isAccount: boolean;
}

const TOKEN_FIELD = /\/(access_?token|token|jwt|access)$/i;

export function unsentSteps({ requests }: Plan): { steps: readonly Step[]; leftOut: readonly LeftOut[] } {
  const [steps, leftOut, names] = [[] as Step[], [] as LeftOut[], new Names()];
  const login = requests.find(({ stage }) => stage === "login");
  /** The names of the ids that each request has given so far, each from a step of its own. */
  const given = new Map<Planned, string[]>();
  const add = (planned: Planned, open: readonly Planned[], take?: SavedStep["take"]): boolean => {
    const used = new Set<string>();
    let why: string | undefined;
    const sample = withReferences(planned.variants[0], planned, requests, (reference) => {
      const { slot, maker } = reference;
      if (maker === undefined || open.includes(maker) || isAccount(maker)) {
        if (slot.kind === "path") why ??= `no request creates a value for {${reference.name}}`;
        return undefined;
      }
      const known = given.get(maker)?.find((one) => !used.has(one));
      const name = known ?? names.unique(`${thingOf(maker)}_id`);
      used.add(name);
      if (known !== undefined) return `\${${name}}`;
      const value = idAmong(maker.returns, reference) ?? "/id";
      if (add(maker, [...open, planned], { [name]: { value } })) given.set(maker, [...(given.get(maker) ?? []), name]);
      else why ??= `it needs ${reference.name} from ${maker.line}`;
      return `\${${name}}`;
    });
    if (why !== undefined) {
      if (take === undefined) leftOut.push({ line: planned.line, why });
      return false;
    }
    const text = JSON.stringify(writtenRequest(sample)).replaceAll(TOKEN, login ? TOKEN : TEST_SECRET);
    const request: SetupRequest = JSON.parse(isAccount(planned) ? text.replaceAll(UNIQUE, "user1") : text);
    const token = planned === login && { value: login.returns.find((one) => TOKEN_FIELD.test(one)) ?? "/access_token" };
    const { line, isNamed } = planned;
    steps.push({ line, isNamed, isAccount: isAccount(planned), request, take: token ? { token } : take });
    return true;
  };
  for (const planned of ranked(requests, ({ stage }) => STAGES.indexOf(stage)))
    if (!given.has(planned)) add(planned, []);
  return { steps, leftOut };
}
