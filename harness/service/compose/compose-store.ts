/** What Idemproof needs to know about a kind of store to find it in a compose file and use it there. */
import { unescape as decoded } from "node:querystring";
import type { Variables } from "../../model/run/controls.ts";
import type { RunningServer } from "../server.ts";

export interface ComposeStore {
  /** Matches the last part of an image's name, without its tag. */
  readonly images: RegExp;
  /** Matches a command that starts the server. */
  readonly program: RegExp;
  /** Matches the scheme of a client's URL. */
  readonly schemes: RegExp;
  readonly defaultPort: number;
  /** Other ports of the server. They get no proxy. */
  readonly otherPorts?: readonly number[];
  /** The port, if the service sets one. */
  portOf(service: StoreService): string | undefined;
  /**
   * Returns the command and variables that Idemproof needs for this store. They do not change what the application
   * sees.
   */
  adapt?(
    service: StoreService,
    purpose: { readonly isBench: boolean; readonly showsChanges?: boolean },
  ): { readonly command?: readonly string[]; readonly environment?: Variables };
  /** The logins to try, the best first. `read` gives the text of a file in the container. */
  logins(service: StoreService, read: (path: string) => Promise<string>): Promise<readonly Login[]>;
  /** Throws while the server does not accept this URL. */
  check(url: string): Promise<void>;
  /** Returns the controls that faults use on this server, such as a restart. Called once, when the server is ready. */
  controls?(url: string, container: StoreContainer): Promise<Pick<RunningServer, "controls" | "store">>;
}

export interface StoreService {
  /** The command of the service, or else that of its image. */
  readonly command: readonly string[];
  readonly entrypoint: readonly string[];
  /** The variables of the image and of the service. */
  readonly env: Variables;
  /** The URLs of this store in the variables of other services. Those of the service under test come first. */
  readonly clientUrls: readonly URL[];
  /** The variables of the service under test. */
  readonly clientEnv: Variables;
}

export interface Login {
  readonly user: string;
  readonly password: string;
  /** The database or the virtual host. */
  readonly path: string;
}

export interface StoreContainer {
  /** Ends the container with this signal, starts it again, and resolves when the server is ready. */
  restart(signal: "SIGKILL" | "SIGINT"): Promise<void>;
  /** Kills one process in the container. */
  kill(pid: number): Promise<void>;
}

export function loginIn({ username, password, pathname }: URL): Login {
  return { user: decoded(username), password: decoded(password), path: decoded(pathname.slice(1)) };
}

/**
 * Finds an option's value in the service's command, including a script after `sh -c`. `names` is a regular expression
 * for the option's names.
 */
export function optionIn({ entrypoint, command, env }: StoreService, names: string): string | undefined {
  const words = [...entrypoint, ...command];
  const at = words.findLastIndex((word) => new RegExp(`^(?:${names})$`).test(word));
  if (at >= 0) return words[at + 1];
  const found = new RegExp(`(?:^|\\s)(?:${names})[= ]+(?:"([^"]*)"|'([^']*)'|(\\S+))`).exec(words.join(" "));
  const value = found?.[1] ?? found?.[2] ?? found?.[3];
  return value?.replaceAll(/\$\{?(\w+)[^}\s]*\}?/g, (_, name: string) => env[name] ?? "");
}

/** The SQL database that the application uses. An init script or a migration may create another one than `declared`. */
export function databaseOf({ clientUrls, clientEnv }: StoreService, declared: string | undefined): string | undefined {
  const variables = Object.entries(clientEnv).filter(([name]) => !/test|shadow|redis|mongo/i.test(name));
  const named = [
    ...clientUrls.map((url) => loginIn(url).path),
    ...variables.flatMap(([, text]) => /(?:^|[; ])(?:database|dbname)=([^; ]+)/i.exec(text)?.[1] ?? []),
    ...variables.flatMap(([name, text]) =>
      /(^|_)(DB_?NAME|DATABASE_NAME|(DB_|PG)DATABASE)$/.test(name) ? [text] : [],
    ),
  ];
  return named.find(Boolean) ?? declared;
}
