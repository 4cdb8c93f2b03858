/** `related` in a target file: requests and deliveries that are about one object. */
import { z } from "zod";
import { headers, jsonObject, path, pointer, text } from "./schema-text.ts";
import { type Setup, setup } from "./setup.ts";
import { webhooksOf } from "./target-dependencies.ts";

export const GROUP_KINDS = ["same", "inOrder"] as const;
export type GroupKind = (typeof GROUP_KINDS)[number];

const members = z.array(z.string()).meta({ title: "a list of names from `operations` and `deliveries`" });

const read = z
  .union([
    text(/^GET \/[!-~]*$/, "GET and a path such as GET /orders/${order}"),
    z.strictObject({
      method: z.enum(["GET", "POST"]).default("GET").describe("The method of the request"),
      path: path.describe("The path of the request"),
      headers: headers.optional().describe("Headers in addition to those of the first caller"),
      body: z.union([z.string(), jsonObject]).optional().describe("JSON, or the whole body as text"),
      ignore: z.array(pointer).optional().describe("Fields of the response that may differ, such as `[/views]`"),
    }),
  ])
  .meta({ title: "GET and a path such as GET /orders/${order}, or a map with `path`" });

export const group = z.strictObject({
  setup: setup
    .optional()
    .describe("Requests that make the object, anew for each trial. The members share their values and ${operation}"),
  same: members
    .optional()
    .describe("Members that announce one fact, such as a return page and a webhook. What each does alone happens once"),
  inOrder: members
    .optional()
    .describe(
      "Instead of `same`: events from the oldest to the newest. Every order of arrival must end in the same state",
    ),
  read: read.optional().describe("A request that shows the state of the object, if its rows do not"),
});

export type GroupFile = z.output<typeof group>;

export interface GroupOutline {
  readonly name: string;
  readonly kind: GroupKind;
}

/** The groups of a file, as far as they are known before a run. */
export function groupOutlinesOf(
  file: Parameters<typeof webhooksOf>[0] & { readonly related?: Readonly<Record<string, GroupFile>> | undefined },
): readonly GroupOutline[] {
  return [
    ...Object.entries(file.related ?? {}).map(
      ([name, { same }]): GroupOutline => ({ name, kind: same ? "same" : "inOrder" }),
    ),
    ...(webhooksOf(file).length > 0 ? [{ name: "Stripe's webhook", kind: "inOrder" } as const] : []),
  ];
}

/** The steps and the read requests of the groups. Their headers may hold secrets. */
export function requestsOfGroups(related: Readonly<Record<string, GroupFile>> = {}): readonly Setup[string][] {
  return Object.values(related).flatMap(({ setup: steps = {}, read: request }) => [
    ...Object.values(steps),
    ...(typeof request === "object" ? [{ request }] : []),
  ]);
}
