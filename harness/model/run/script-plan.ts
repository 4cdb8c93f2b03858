/** The requests of a script that reproduces a failure without Idemproof. They hold no secret, and no id of the run. */

/** `{{name}}` stands for a value that the script knows only when it runs. `{{}}` stands for two opening braces. */
export interface ScriptRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  /** For each value that later requests need: its field in the response, as `responseFields` names it. */
  readonly saves?: Readonly<Record<string, string>>;
  /** How to make `{{signature}}`: an HMAC of `prefix` and the body. */
  readonly hmac?: { readonly hash: string; readonly prefix: string; readonly encoding: "hex" | "base64" };
}

export interface ScriptRequests {
  /** The environment variables with the secrets. */
  readonly secrets: readonly string[];
  /** Recorded keys and ids of the client. Each round varies them. */
  readonly keys: Readonly<Record<string, string>>;
  /** Recorded names that may have to be unique. Each round varies them, unless the service refuses that. */
  readonly names: Readonly<Record<string, string>>;
  readonly setup: readonly ScriptRequest[];
  readonly requests: readonly ScriptRequest[];
  /** Indices into `requests`. Those of one step are sent at once. */
  readonly steps: readonly (readonly number[])[];
  readonly reads: readonly ScriptRequest[];
}

/** What the history stores with a failed trial that has no injected fault. */
export interface TrialScript extends ScriptRequests {
  /** The name of each of `requests` in its trial. */
  readonly members: readonly string[];
  /** The tables behind each of `reads`. Empty if its statements were not observed. */
  readonly readTables: readonly (readonly string[])[];
  /** The recorded response of the first member. */
  readonly firstBody: string;
  /** The fields in which the recorded responses of the first and the last member differ. */
  readonly distinctFields: readonly string[];
}

export interface NoScript {
  readonly whyNot: string;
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
    // Quotes keep every digit of a long id.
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
