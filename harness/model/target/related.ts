/** `related` in a target file: requests and deliveries that are about one object. */
import { z } from "zod";
import { grouped } from "../../core/grouped.ts";
import { headers, jsonObject, path, pointer, text } from "./schema-text.ts";
import { setup } from "./setup.ts";
import { webhooksOf } from "./target-dependencies.ts";

/** The settings with which a group in `related` can list its requests and messages. */
export const GROUP_LISTS = ["same", "inOrder", "race"] as const;
/**
 * `once` and `scheduled` are like `same`, but with one operation that is tested against its own duplicates. `journey`
 * is a recorded route.
 */
export type GroupKind = (typeof GROUP_LISTS)[number] | "once" | "scheduled" | "journey";

/** Whether the members of such a group have neither an idempotency key nor a message id in the target file. */
export function isKeyless(kind: GroupKind): boolean {
  return kind !== "same" && kind !== "inOrder";
}

const members = z.array(z.string()).meta({ title: "a list of names from `operations` and `deliveries`" });

const read = z
  .union([
    text(/^GET \/[!-~]*$/, "GET and a path such as GET /orders/${order}"),
    z.strictObject({
      method: z.enum(["GET", "POST"]).default("GET").describe("The HTTP method"),
      path: path.describe("The request's path"),
      headers: headers.optional().describe("Headers in addition to those of the first user"),
      body: z.union([z.string(), jsonObject]).optional().describe("JSON, or the whole body as text"),
      ignore: z.array(pointer).optional().describe("Fields of the response that may differ, such as `[/views]`"),
      count: z
        .array(pointer)
        .optional()
        .describe("Fields that are a state, so that a difference in them fails the run"),
    }),
  ])
  .meta({ title: "GET and a path such as GET /orders/${order}, or a map with `path`" });

export const group = z.strictObject({
  setup: setup
    .optional()
    .describe(
      "Requests that create a new object for each trial. All members share the setup's values and ${operation}",
    ),
  same: members
    .optional()
    .describe(
      "Members that report the same event, such as a payment's return page and its webhook. Together they must take effect once. To test a webhook that follows a request to your service, put that request in `setup`, and list only the webhook here",
    ),
  inOrder: members
    .optional()
    .describe(
      "Instead of `same`: events from the oldest to the newest. Every order of arrival must end in the same state",
    ),
  race: members
    .optional()
    .describe(
      "Instead of `same`: operations that compete for a limited thing, such as the last seat. They must end as if they had run one after another. You may list an operation twice",
    ),
  winners: z
    .int()
    .min(1)
    .optional()
    .describe(
      "For `race`: how many members may succeed. Required if your service accepts all members one after another",
    ),
  read: read.optional().describe("A request that returns the object's state. Set it if no database row shows that"),
});

export type GroupFile = z.output<typeof group>;

export interface GroupOutline {
  readonly name: string;
  readonly kind: GroupKind;
}

interface FileWithGroups {
  readonly operations: Readonly<Record<string, { readonly once?: unknown; readonly scheduled?: unknown }>>;
  readonly deliveries?: Readonly<Record<string, unknown>> | undefined;
  readonly related?: Readonly<Record<string, GroupFile>> | undefined;
  readonly journeys?: Readonly<Record<string, unknown>> | undefined;
}

/** Returns the groups under `related`, plus a single-member group for each operation with `once` or `scheduled`. */
export function groupsIn({ operations, related = {} }: FileWithGroups): Readonly<Record<string, GroupFile>> {
  const isAlone = (name: string): boolean => Object.values(related).some(({ same }) => `${same}` === name);
  const own = Object.entries(operations).flatMap(([name, { once, scheduled }]) =>
    (once !== undefined || scheduled) && !isAlone(name) ? [[name, { same: [name] }]] : [],
  );
  return { ...related, ...Object.fromEntries(own) };
}

export function memberNamesOf({ same, inOrder, race }: GroupFile): readonly string[] {
  return same ?? inOrder ?? race ?? [];
}

export function kindOfGroup({ operations, deliveries }: FileWithGroups, { same, race }: GroupFile): GroupKind {
  if (same === undefined) return race === undefined ? "inOrder" : "race";
  if (same.length > 1 || deliveries?.[`${same}`] !== undefined) return "same";
  return operations[`${same}`]?.scheduled ? "scheduled" : "once";
}

/** Lists the names and kinds of the groups that are known from the target file alone, before the run. */
export function groupOutlinesOf(file: Parameters<typeof webhooksOf>[0] & FileWithGroups): readonly GroupOutline[] {
  // `journeys` is set only in the part of a run that tests them.
  if (file.journeys) return Object.keys(file.journeys).map((name) => ({ name, kind: "journey" }));
  return [
    ...Object.entries(groupsIn(file)).map(([name, one]) => ({ name, kind: kindOfGroup(file, one) })),
    ...(webhooksOf(file).length > 0 ? [{ name: "Stripe's webhook", kind: "inOrder" } as const] : []),
  ];
}

/** Whether this part of a target file has groups or journeys. Both play one trial at a time, against a baseline. */
export function hasTrials({ file, isRelated }: { readonly file: FileWithGroups; readonly isRelated?: true }): boolean {
  return isRelated === true || file.journeys !== undefined;
}

const PLURALS: Readonly<Record<GroupKind, string>> = {
  same: "related messages",
  inOrder: "related messages",
  once: "operations with `once`",
  scheduled: "scheduled runs",
  race: "races",
  journey: "journeys",
};

/** Formats the groups for a message, such as "scheduled runs (remind) and races (seat, voucher)". */
export function groupsText(outlines: readonly GroupOutline[]): string {
  const byPlural = grouped(outlines, ({ kind }) => PLURALS[kind]);
  const texts = [...byPlural].map(([plural, own]) => `${plural} (${own.map(({ name }) => name).join(", ")})`);
  return new Intl.ListFormat("en").format(texts);
}
