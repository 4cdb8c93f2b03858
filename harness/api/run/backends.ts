/** The options `database` and `toxiproxy`: where a run gets these servers. */
import { type Backend, type Backends, EMBEDDED } from "../../service/backend.ts";

export interface EnvironmentChoices {
  readonly database?: Backend;
  readonly toxiproxy?: Backend;
  readonly skipAddressCheck?: boolean;
}

export type ChosenServer = "database" | "toxiproxy";

const URLS = {
  database: { protocols: ["postgres:", "postgresql:"], example: "postgres://user@127.0.0.1:5432" },
  toxiproxy: { protocols: ["http:", "https:"], example: "http://127.0.0.1:8474" },
};

/** Returns null if the text has none of the forms that `expectedBackend` describes. */
export function backendIn(text: string, server: ChosenServer): Backend | null {
  if (text === "embedded" || text === "container") return { kind: text };
  // libpq allows a URL without a host if `?host=` names a socket. Add a host so that the URL parses.
  const url = /[?&]host=/.test(text) ? text.replace("@/", "@localhost/") : text;
  return URL.canParse(url) && URLS[server].protocols.includes(new URL(url).protocol) ? { kind: "url", url } : null;
}

export function expectedBackend(server: ChosenServer): string {
  return `embedded, container, or a URL such as ${URLS[server].example}`;
}

export function backendsOf({ database = EMBEDDED, toxiproxy, skipAddressCheck }: EnvironmentChoices): Backends {
  return { database, ...(toxiproxy === undefined ? {} : { toxiproxy }), ...(skipAddressCheck && { skipAddressCheck }) };
}

/** The options as arguments, for the command that repeats a run. Passwords are left out. */
export function environmentArguments({ database, toxiproxy, skipAddressCheck }: EnvironmentChoices): string[] {
  return [
    ...(database === undefined ? [] : ["--database", inWords(database)]),
    ...(toxiproxy === undefined ? [] : ["--toxiproxy", inWords(toxiproxy)]),
    ...(skipAddressCheck ? ["--skip-address-check"] : []),
  ];
}

/** The arguments without which another command cannot start or reach the same service. */
export function accessArguments(choices: EnvironmentChoices & { readonly allowHost?: readonly string[] }): string[] {
  return [...(choices.allowHost ?? []).flatMap((host) => ["--allow-host", host]), ...environmentArguments(choices)];
}

function inWords(backend: Backend): string {
  if (backend.kind !== "url") return backend.kind;
  const url = new URL(backend.url);
  if (url.password !== "") url.password = "…";
  return decodeURI(url.href);
}
