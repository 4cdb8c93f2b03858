/** The requests of a script that reproduces a failure without Idemproof. They hold no secret, and no id of the run. */
import type { TellingField } from "../target/refusals/telling-fields.ts";

/**
 * A request template. The script replaces `{{name}}` with a value at run time. `{{}}` is the escape for a literal `{{`.
 */
export interface ScriptRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The values of the response that later requests need, by the names of their placeholders. */
  readonly takes?: Readonly<Record<string, ResponsePlace>>;
  /** How to make `{{signature0}}`, `{{signature1}}`, and so on. */
  readonly signatures?: readonly ScriptSignature[];
}

export interface ResponsePlace {
  /** A field of a JSON body, which starts with `/`, or else a pattern whose group holds the value. */
  readonly field: string;
  /** The header that the pattern searches in place of the body. */
  readonly header?: string;
  /** True if a header's percent-encoding, or a page's entities, are decoded. */
  readonly isDecoded?: true;
}

/** An HMAC of `prefix` and the body. */
export interface ScriptSignature {
  readonly hash: string;
  readonly prefix: string;
  readonly encoding: "hex" | "base64" | "base64url";
  /** The environment variable with the secret. Default: `SIGNING_SECRET`. */
  readonly variable?: string;
  /** True if the key is the secret's base64 text after an optional `whsec_`. */
  readonly isKeyEncoded?: boolean;
}

export interface ScriptRequests {
  /** The environment variables with the secrets. */
  readonly secrets: readonly string[];
  /** The recorded idempotency keys and client-generated ids. The script changes them in each round. */
  readonly keys: Readonly<Record<string, string>>;
  /**
   * The recorded names that may have to be unique. The script changes them in each round, unless the service rejects
   * the changed names.
   */
  readonly names: Readonly<Record<string, string>>;
  readonly setup: readonly ScriptRequest[];
  readonly requests: readonly ScriptRequest[];
  /** Each step lists the indices of the `requests` that it sends concurrently. */
  readonly steps: readonly (readonly number[])[];
  readonly reads: readonly ScriptRequest[];
  /** How the service refuses inside a 2xx: by any other value in one of these fields. */
  readonly envelope?: readonly TellingField[];
}

/** The data for a reproduction script. The history stores it with a failed trial that has no injected fault. */
export interface TrialScript extends ScriptRequests {
  /** For each entry of `requests`: its name in the trial. */
  readonly members: readonly string[];
  /** For each entry of `reads`: the tables that it queries. Empty if its statements were not observed. */
  readonly readTables: readonly (readonly string[])[];
  /** The recorded response body of the trial's first request. */
  readonly firstBody: string;
  /** The fields that differ between the recorded responses to the trial's first and last request. */
  readonly distinctFields: readonly string[];
}

export interface NoScript {
  readonly whyNot: string;
}

/** The run has run a script against its own copy of the service. It has worked unless there is a `whyNot`. */
export interface ScriptTry extends Partial<NoScript> {
  /** A hash of the script's plan and checks. */
  readonly id: string;
}

export function asLiteral(text: string): string {
  return text.replaceAll("{{", "{{}}");
}

/** Lists the values of a response by field. Scripts contain the text of this function, so it may use only globals. */
export function responseFields(body: string, cookies = "", location = ""): Map<string, string> {
  const fields = new Map<string, string>();
  const add = (value: unknown, path: string): void => {
    if (typeof value !== "object" || value === null) fields.set(path, String(value));
    else for (const [name, inner] of Object.entries(value)) add(inner, `${path}/${name}`);
  };
  try {
    // Turns long numbers into strings, so that `JSON.parse` does not round ids.
    const exact = body.replace(/"(?:[^"\\]|\\.)*"|[-\d.]{16,}/g, (one) => (one.startsWith('"') ? one : `"${one}"`));
    add(JSON.parse(exact), "");
  } catch {
    const inputs = /<(?=[^<>]* name="([^"]+))[^<>]* (?:value|content)="([^"]+)/g;
    for (const [, name, value] of body.matchAll(inputs)) add(value, `input/${name}`);
  }
  for (const [, name, value] of cookies.matchAll(/(?:^|, )([^\s=;,]+)=([^;,]*)/g)) add(value, `cookie/${name}`);
  add(location.split(/[/?]/), "location");
  return fields;
}
