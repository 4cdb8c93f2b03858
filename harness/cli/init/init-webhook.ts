/** `init` with saved webhook payloads: writes `deliveries`, and sends them to the service. */
import { Failure } from "../../core/fail.ts";
import { ProjectFiles } from "../../detect/project/project-files.ts";
import { webhookPaths } from "../../detect/project/routes.ts";
import type { Given } from "../../detect/proposal/proposal.ts";
import { webhookSecretOf } from "../../detect/proposal/stripe-webhook.ts";
import { below, comment, entries } from "../../detect/proposal/yaml-lines.ts";
import type { Written } from "../../detect/sample.ts";
import { type Payload, payloadIn } from "../../detect/webhook-payload.ts";
import type { Dialog } from "./init-dialog.ts";

export function payloadAt(path: string): Payload {
  const files = new ProjectFiles(path.startsWith("/") ? "/" : ".");
  if (!files.has(path)) throw new Failure("usage", `--webhook: found no file ${path}`);
  return payloadIn(path, files.text(path));
}

/** `named`: the path that the user gave. */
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

/** The lines below `deliveries`. */
export function deliveryLines(
  payloads: readonly Payload[],
  path: string,
  given: Given,
  files: ProjectFiles,
): readonly string[] {
  const names = payloads.map(({ name }) => name);
  return payloads.flatMap(({ name, id, body, scheme }, index) => {
    const sign = signOf(scheme, given, files);
    return below(names.indexOf(name) === index ? name : `${name}-${index + 1}`, [
      ...entries({ webhook: `POST ${path}`, id }),
      ...(sign === null
        ? [comment("sign: { scheme: standard-webhooks, secret: whsec_… } # if the service checks signatures")]
        : entries({ sign })),
      ...entries({ body }),
    ]);
  });
}

/** Null: the service was not seen to check a signature. */
function signOf(scheme: Payload["scheme"], given: Given, files: ProjectFiles): Written | null {
  const secret = webhookSecretOf(given, scheme === "stripe");
  const found =
    scheme ??
    (files.find(/x.hub.signature/i)
      ? "github"
      : files.find(/svix|webhook.signature|standardwebhooks/i)
        ? "standard-webhooks"
        : null);
  if (found === null) return null;
  if (secret !== undefined) return { scheme: found, secret };
  return {
    scheme: found,
    secret:
      "start" in given.place && !files.find(/signature|construct_?event/i)
        ? "whsec_unchecked"
        : "${env:IDEMPROOF_WEBHOOK_SECRET}",
  };
}
