/** Reads saved webhook payloads for `init`, and builds the `deliveries` that send them to the service. */
import { Failure } from "../../core/fail.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import type { Dialog } from "../dialog.ts";
import { webhookPaths } from "../guessing/code-hints.ts";
import { signLines } from "../guessing/webhook-signature.ts";
import type { Given } from "../proposal/proposal.ts";
import { below, entries } from "../proposal/yaml-lines.ts";
import { type Payload, payloadIn } from "./payload.ts";

/** Shopify's library refuses a webhook without these headers, and a saved body does not include them. */
const SHOPIFY_HEADERS = {
  "x-shopify-topic": "orders/paid",
  "x-shopify-shop-domain": "example.myshopify.com",
  "x-shopify-api-version": "2025-01",
};

const FORM_HEADER = { "content-type": "application/x-www-form-urlencoded" };

/** `code` has the service's source files. `route` is the path that the user gave. */
export function payloadAt(path: string, code: ProjectFiles, route?: string): Payload {
  const files = new ProjectFiles(path.startsWith("/") ? "/" : ".");
  if (!files.has(path)) throw new Failure("usage", `--webhook: found no file ${path}`);
  const [only, second] = webhookPaths(code, "hook");
  return payloadIn(path, files.text(path), code, route ?? (second === undefined ? only : undefined));
}

/**
 * Returns `named`, the path that the user gave. Without it, asks for the webhook's path and suggests one from the code.
 */
export async function webhookPath(
  named: string | undefined,
  [first]: readonly Payload[],
  files: ProjectFiles,
  dialog: Dialog,
): Promise<string> {
  if (named !== undefined) return named;
  const [likeliest = ""] = webhookPaths(files, first?.scheme ?? "hook");
  const path = await dialog.text("Path of the webhook?", likeliest);
  if (path.startsWith("/")) return path;
  throw new Failure("usage", "found no route for the webhook in the code, expected --request 'POST /webhooks/stripe'");
}

/** The YAML lines of the target file's `deliveries` section. */
export function deliveryLines(
  payloads: readonly Payload[],
  path: string,
  given: Given,
  files: ProjectFiles,
): readonly string[] {
  const names = payloads.map(({ name }) => name);
  return payloads.flatMap(({ name, id, body, scheme, setup, isForm, ...payload }, index) => {
    const headers = { ...(scheme === "shopify" && SHOPIFY_HEADERS), ...(isForm && FORM_HEADER), ...payload.headers };
    return below(names.indexOf(name) === index ? name : `${name}-${index + 1}`, [
      ...entries({ webhook: `POST ${path}`, id }),
      ...signLines(scheme, given, files),
      ...entries({ ...(Object.keys(headers).length > 0 && { headers }), ...(setup && { setup }), body }),
    ]);
  });
}
