/**
 * Searches the code of a webhook receiver for the sender's signature scheme, and for the header with the message id.
 */

import type { Headers } from "../../model/target/operation.ts";
import { hmacOf, SCHEMES, type Scheme } from "../../model/target/signature.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";

/** Stands for a signature that is computed when the request is sent. */
export const NO_DIGEST = "{{digest}}";

/**
 * Matches uses of each sender's SDK. An SDK reads the signature header itself, so the service's code may not mention
 * that header.
 */
const LIBRARIES: Partial<Record<Scheme, RegExp>> = {
  stripe: /webhooks?\.construct_?event/i,
  github: /x.hub.signature|@octokit\/webhooks/i,
  "standard-webhooks": /standardwebhooks/i,
  svix: /svix|@clerk\/[\w-]+\/webhooks|resend\.webhooks\.verify/i,
  shopify: /authenticate\.webhook|shopify\w*\.(processWebhooks|webhooks\.(validate|process))/i,
  razorpay: /razorpay.*(validate|verify)_?webhook_?signature/i,
  paddle: /webhooks\.unmarshal|paddle_billing\.Notifications/i,
  slack: /slack[/_]bolt|slack_sdk\.signature/i,
};
const ID_HEADER =
  /["'`](?:HTTP_)?((?:[a-z\d]+[-_])+(?:(?:event|message|webhook)[-_]id|delivery(?:[-_]id)?)|webhook[-_]id)["'`]/i;
const SIGNATURE_HEADER = /["'`](x-[\w-]*(?:signature|hmac)[\w-]*)["'`]/i;

/**
 * The signature scheme that the code uses, or null. Among several, prefers the one named in `hint`, such as the
 * webhook's path.
 */
export function schemeIn(files: ProjectFiles, hint: string): Scheme | null {
  const scheme = likeliestScheme(files, hint);
  if (scheme !== "svix" && scheme !== "standard-webhooks") return scheme;
  // Both schemes use the same signature, and either library can verify both. So the header names in the code decide.
  if (files.find(/svix[-_](id|signature)/i)) return "svix";
  return files.find(/(?<![\w-])webhook-(id|signature)|webhook_signature\s*:|HTTP_WEBHOOK_/i)
    ? "standard-webhooks"
    : scheme;
}

function likeliestScheme(files: ProjectFiles, hint: string): Scheme | null {
  const found = (Object.keys(SCHEMES) as Scheme[]).filter((scheme) => {
    const { header } = hmacOf({ scheme, secret: "" });
    if (header === "") return false;
    return (
      files.find(new RegExp(`(?<![\\w]-)${header.replaceAll("-", ".")}`, "i")) ?? files.find(LIBRARIES[scheme] ?? /$^/)
    );
  });
  // Stripe comes last. Most Stripe events are recognised by their payload, so any other sender in the code is more
  // likely.
  const isOnlyStripe = found.includes("stripe") && signatureHeaderIn(files) === undefined;
  return (
    found.find((scheme) => hint.toLowerCase().includes(scheme)) ??
    found.find((scheme) => scheme !== "stripe") ??
    (isOnlyStripe ? "stripe" : null)
  );
}

/**
 * Returns the header that carries the message id in this signature scheme. Falls back to an id header that the code
 * reads.
 */
export function idHeaderOf(scheme: Scheme | null, files: ProjectFiles): string | undefined {
  if (scheme === "stripe") return undefined;
  const sent = Object.entries(scheme === null ? {} : hmacOf({ scheme, secret: "" }).headers);
  const [own] = sent.find(([, value]) => value === "${message}") ?? [];
  const lines = files.sources.flatMap(({ text }) => text.split("\n"));
  const read = lines.flatMap((line) => {
    const [whole = "", name] = ID_HEADER.exec(line) ?? [];
    // Treat a name with underscores as a body field, unless it is a WSGI header such as `HTTP_X_EVENT_ID`.
    return name && (name.includes("-") || whole.includes("HTTP_")) ? name.toLowerCase().replaceAll("_", "-") : [];
  });
  return own === undefined ? read[0] : (read.find((name) => name.includes(String(scheme))) ?? own);
}

/** The header in which the service expects a signature, if it checks one. Its value shows the form of the signature. */
export function signatureHeaders(scheme: Scheme | null, files: ProjectFiles): Headers {
  if (scheme !== null) return { [hmacOf({ scheme, secret: "" }).header]: NO_DIGEST };
  const header = signatureHeaderIn(files);
  return header === undefined ? {} : { [header]: `${files.find(/["'`]sha256=/) ? "sha256=" : ""}${NO_DIGEST}` };
}

/** The signature header that the code reads, for a sender without a known scheme. */
function signatureHeaderIn(files: ProjectFiles): string | undefined {
  return files.find(SIGNATURE_HEADER)?.match[1]?.toLowerCase();
}
