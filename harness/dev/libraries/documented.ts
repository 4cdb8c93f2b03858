/**
 * Decides whether a library documents a symptom. Its target file records this in `limits` or in the contract.
 * `limits` cannot name a form of response, so those limits are here.
 */
import type { Target } from "../../model/target/target.ts";
import type { Form, Situation, Symptom } from "./vocabulary.ts";

const WHEN: Partial<Record<Situation, string>> = {
  "at-once": "concurrent",
  error: "after-failure",
  crash: "after-crash",
  "lost-keys": "after-eviction",
};

interface FormLimit {
  /** The forms of response after which a retry executes again. */
  readonly forms: readonly Form[];
  readonly says: string;
  readonly source: string;
}

export const FORM_LIMITS: Readonly<Record<string, readonly FormLimit[]>> = {
  "asgi-idempotency-header": [
    {
      forms: ["empty", "binary"],
      says: "Only valid JSON responses with content-type == application/json are cached",
      source: "https://pypi.org/project/asgi-idempotency-header/0.2.0/",
    },
  ],
  "drf-idempotency": [
    {
      forms: ["streamed"],
      says: "Streaming responses can't be captured for replay; release the lock so a retry executes the view again",
      source: "drf_idempotency/core.py",
    },
  ],
  idemkit: [
    {
      forms: ["empty"],
      says: "By default only {200,201,202} are cached; any other status releases the claim, so a retry re-runs the handler",
      source: "https://pypi.org/project/idemkit/1.0.2/",
    },
    {
      forms: ["large"],
      says: "If it fits in max_body_bytes it is cached and sent verbatim; if not, [...] the body is passed through uncached",
      source: "idemkit/adapters/asgi.py",
    },
  ],
  idemptx: [
    {
      forms: ["empty", "streamed", "binary"],
      says: "Currently, only JSONResponse is supported for caching",
      source: "https://pypi.org/project/idemptx/0.2.2/",
    },
  ],
  "fiber-idempotency": [
    {
      forms: ["streamed"],
      says: "A streamed response that declares no length [...] is sent as it is produced and not stored [...]. The next request with that key runs the handler again",
      source: "https://github.com/gofiber/fiber/blob/v3.7.0/docs/middleware/idempotency.md",
    },
  ],
};

export function isDocumented({ file, contract }: Target, situation: Situation, symptom: Symptom, form?: Form): boolean {
  if (form) return symptom === "twice" && (FORM_LIMITS[file.name] ?? []).some(({ forms }) => forms.includes(form));
  if (symptom === "leak") return contract.scope.caller.includes("shared");
  if (symptom === "keeps failing") return contract.stored.failedBeforeEffect.includes("stored");
  return (file.limits ?? []).some(({ harm, when }) => harm === symptom && when === WHEN[situation]);
}
