/** Redis or Valkey as a service of a compose file. It keeps its own persistence settings. */
import { type ComposeStore, loginIn, optionIn } from "../../compose/compose-store.ts";
import { ask, evictionOf } from "./faults.ts";
import { rollBackLater } from "./roll-back.ts";

export const redisService: ComposeStore = {
  images: /^(redis(-stack(-server)?)?|valkey(-bundle)?|keydb)$/,
  program: /\b(redis|valkey|keydb|redis-stack)-server\b|(redis|valkey)\/run\.sh/,
  schemes: /^(redis|valkey)$/,
  defaultPort: 6379,
  portOf: (service) =>
    optionIn(service, "--port") ?? service.env["REDIS_PORT_NUMBER"] ?? service.env["VALKEY_PORT_NUMBER"],

  async logins(service, read) {
    const { entrypoint, command, env, clientEnv, clientUrls } = service;
    const line = [...entrypoint, ...command].join(" ");
    const files = await Promise.all((line.match(/[\w./-]+\.conf\b|\/run\/secrets\/[\w.-]+/g) ?? []).map(read));
    const variables = [env, clientEnv].flatMap((some) => Object.entries(some));
    const passwords = [
      "",
      optionIn(service, "--requirepass"),
      optionIn({ ...service, command: [env["REDIS_ARGS"] ?? env["VALKEY_EXTRA_FLAGS"] ?? ""] }, "--requirepass"),
      ...files.map((text) => (/\s/.test(text) ? /^\s*requirepass\s+["']?(.*?)["']?\s*$/m.exec(text)?.[1] : text)),
      ...variables.flatMap(([name, text]) => (/(REDIS|VALKEY)_?PASS(WORD)?$/.test(name) ? [text] : [])),
    ];
    return [
      ...passwords.flatMap((password) => (password === undefined ? [] : [{ user: "", password, path: "" }])),
      ...clientUrls.map((url) => ({ ...loginIn(url), path: "" })),
    ];
  },

  async check(url) {
    const response = await ask(url, ["PING"]);
    if (!response.includes("+PONG") || response.startsWith("-"))
      throw new Error(response.split("\r")[0] || "no response");
  },

  async controls(url, container) {
    // Test the commands that the faults need, because an image or an ACL can disable them.
    const allows = async (command: string): Promise<boolean> => !/^-/m.test(await ask(url, [command]));
    return {
      store: {
        restart: () => container.restart("SIGKILL"),
        ...((await allows("CONFIG GET maxmemory")) && { evict: evictionOf(url) }),
        ...((await allows('EVAL "return 1" 0')) && { fallBehind: () => rollBackLater(url) }),
      },
    };
  },
};
