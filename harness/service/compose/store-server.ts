/** Starts a store of the stack, and makes it reachable on a loopback port of this machine. */
import { Failure, messageOf } from "../../core/fail.ts";
import { freePort } from "../network/port.ts";
import type { KeptProcess } from "../process/reaper.ts";
import { restartable } from "../restartable.ts";
import type { RunningServer } from "../server.ts";
import { untilReady } from "../start/start-on-free-port.ts";
import { type Login, loginIn } from "./compose-store.ts";
import type { DockerContext } from "./docker.ts";
import type { FoundStore } from "./find-stores.ts";
import type { Relay } from "./relay.ts";
import type { StackContainer } from "./stack-container.ts";

/** If a listening server refuses every login for this long, the credentials are wrong. */
const LOGIN_MS = 30_000;

export async function startStore(
  context: DockerContext,
  store: FoundStore,
  container: StackContainer,
  relay: Promise<Relay>,
): Promise<RunningServer> {
  const { signal, limitMs } = context;
  const { kind, service, title } = store;
  const port = await freePort();
  let listening: Promise<void> = Promise.resolve();
  const start = async (): Promise<KeptProcess> => {
    const process = await container.start();
    // Connect from another container. Official images run their init scripts on a temporary server that it cannot
    // reach.
    listening = (await relay).leadIn(port, [{ host: await container.address(), port: store.port }], process);
    listening.catch(() => undefined);
    return process;
  };
  const process = await start();
  const name = `the service ${service} (${title})`;
  const isListening = (): Promise<void> =>
    Promise.race([listening, Promise.reject(new Error(`nothing listens on its port ${store.port}`))]);
  await untilReady(process, isListening, { name, readyMs: limitMs, readyMsKey: "start.prepareMs", signal });

  const urls = [...new Set((await loginsOf(store, container)).map((login) => urlOf(store.id, login, port)))];
  let url = "";
  const logIn = async (): Promise<void> => {
    // Try every login, because MySQL 8 accepts a user's password without TLS only after one full login.
    const tries = await Promise.allSettled(urls.map(kind.check));
    url = urls[tries.findIndex(({ status }) => status === "fulfilled")] ?? "";
    if (url !== "") return;
    const fix = `give its URL in start.compose.stores, such as { ${service}: "${store.id}://user:password@${service}" }`;
    throw new Failure(
      "not-ready",
      `Idemproof cannot log in (${messageOf((tries[0] as PromiseRejectedResult).reason)}): ${fix}`,
    );
  };
  await untilReady(process, logIn, { name, readyMs: LOGIN_MS, signal });

  const server = restartable({ name, process, start, check: () => kind.check(url), readyMs: limitMs, signal });
  const controls = await kind.controls?.(url, {
    restart: (stop) => server.whileStopped(stop, async () => undefined),
    kill: async (pid) => {
      const { code, output } = await container.exec(["sh", "-c", `kill -9 ${pid}`]);
      if (code !== 0) throw new Error(`cannot kill a process of ${service}: ${output.trim()}`);
    },
  });
  return { url, ended: server.ended, ...controls };
}

async function loginsOf({ kind, facts, givenUrl }: FoundStore, container: StackContainer): Promise<readonly Login[]> {
  if (givenUrl !== undefined) return [loginIn(givenUrl)];
  const read = async (path: string): Promise<string> => {
    const { code, output } = await container.exec(["cat", path], undefined, "0");
    return code === 0 ? output.replace(/\r?\n$/, "") : "";
  };
  // Resolve variables such as `POSTGRES_PASSWORD_FILE`. Store images read the value of `NAME` from the file in
  // `NAME_FILE`.
  const env = { ...facts.env };
  for (const [name, path] of Object.entries(facts.env))
    if (/(PASSWORD|PASS|USER|USERNAME|DB|DATABASE)_FILE$/.test(name) && path !== "")
      env[name.slice(0, -5)] ||= await read(path);
  return kind.logins({ ...facts, env }, read);
}

function urlOf(scheme: string, { user, password, path }: Login, port: number): string {
  const credentials = `${encodeURIComponent(user)}${password && `:${encodeURIComponent(password)}`}`;
  return `${scheme}://${credentials && `${credentials}@`}127.0.0.1:${port}${path && `/${encodeURIComponent(path)}`}`;
}
