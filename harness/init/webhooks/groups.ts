/** Writes the `related` groups that test a webhook together with the operations on its object. */
import { completedText } from "../proposal/partial-text.ts";
import { below, commented, entries } from "../proposal/yaml-lines.ts";
import type { Link } from "./links.ts";
import type { WebhookObjects } from "./objects.ts";
import type { Payload } from "./payload.ts";

export interface WebhookGroups {
  /** The YAML lines below `operations` and `related` in the target file. */
  readonly operations: readonly string[];
  readonly related: readonly string[];
  /** The payloads of extra deliveries, which are sent only as part of a group. */
  readonly payloads: readonly Payload[];
  readonly notes: readonly string[];
}

/** `line` is the webhook's route. `name` is the name of its delivery. */
export function webhookGroups(line: string, name: string, objects: WebhookObjects): readonly WebhookGroups[] {
  const { ownCall, redeliveries, lookup } = objects;
  const late = redeliveries.map(({ action, group }, index): WebhookGroups => {
    if (group === undefined) {
      const why = "the webhook as a step of `setup` cannot be signed, or one of the steps was refused or had no effect";
      const notes = [`${line} is not delivered again after ${action.line}: ${why}`];
      return { operations: [], related: [], payloads: [], notes };
    }
    const again = `${name}-again${index === 0 ? "" : `-${index + 1}`}`;
    const doubt = lookup ? `. Remove this group and ${again} if ${lookup.dependency} then reports another state` : "";
    const seen = `the message of the setup comes again, and must not undo ${action.name}${doubt}`;
    return {
      operations: below(again, below("request", entries(group.request))),
      related: below(`${name}-after-${action.name}`, [
        ...below("setup", entries(group.setup)),
        ...commented("inOrder", { value: [again, action.name], seen }),
      ]),
      payloads: [],
      notes: [`a group delivers ${line} again after ${action.line}`],
    };
  });
  return [...late, ...(ownCall === undefined ? [] : [ownCallGroup(line, name, ownCall)])];
}

/** Adds the groups to `text`, a target file without a `related` section. */
export function withGroups(text: string, groups: readonly WebhookGroups[]): string {
  const lines = (["operations", "related"] as const).flatMap((key) => {
    const own = groups.flatMap((one) => one[key]);
    return own.length === 0 ? [] : below(key, own);
  });
  return lines.length === 0 ? text : completedText(text, lines.join("\n"));
}

export function linkNotes(line: string, { needed, lookup }: WebhookObjects): readonly string[] {
  if (needed === undefined) return [];
  const link = `${line} took effect with ${needed.pointer} of the response to ${makerOf(needed)}, so that is its \`setup\``;
  if (lookup === undefined) return [link];
  const { route, dependency } = lookup;
  return [
    link,
    `${line} calls ${route} at ${dependency}. Its response is a guess that took effect: check it in dependencies.${dependency}.respond`,
  ];
}

/** The method and path of the request that creates the linked object, such as `POST /orders`. */
function makerOf({ maker: { sample } }: Link): string {
  return `${sample.method} ${sample.path}`;
}

function ownCallGroup(line: string, name: string, link: Link): WebhookGroups {
  const { setup, ...payload } = link.payload;
  const member = `${name}-of-own-call`;
  const seen = "it announces what the setup has done, and must not apply that again";
  return {
    operations: [],
    related: below(`${name}-own-call`, [
      ...below("setup", entries(setup)),
      ...commented("same", { value: [member], seen }),
    ]),
    payloads: [{ ...payload, name: member }],
    notes: [`a group delivers ${line} with the id that the provider gave to ${makerOf(link)}`],
  };
}
