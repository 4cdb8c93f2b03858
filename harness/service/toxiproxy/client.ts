/**
 * The only module that calls Toxiproxy's API. It gives `toxiproxy-node-client` a custom HTTP client, which adds
 * timeouts and the server's error messages.
 *
 * Toxiproxy affects TCP connections, not single requests. To affect one request, send it on its own connection.
 */
import { randomBytes } from "node:crypto";
import { Toxiproxy as Server, type Proxy as ServerProxy } from "toxiproxy-node-client";
import { HttpClient } from "toxiproxy-node-client/dist/HttpClient.js";
import { Failure, messageOf } from "../../core/fail.ts";
import { parseJson, valueAt } from "../../core/json.ts";
import type { FaultyLink } from "../../model/run/controls.ts";
import type { ToxiproxyServer } from "./server.ts";
import { apiFormat } from "./toxic.ts";

/**
 * The timeout for an API call. A local server responds in milliseconds, even under load. But removing a toxic waits up
 * to 5 s for each chunk that a receiver does not read, and the server gives up after 25 s.
 */
const CALL_MS = 30_000;

/**
 * Connections to `host` and `port` are forwarded to the upstream. The functions that heal a fault are safe to call
 * twice.
 */
export interface Link extends Pick<FaultyLink, "add" | "cut"> {
  readonly host: string;
  readonly port: number;
  close(): Promise<void>;
}

interface LinkOptions {
  /** The link's name, which must be unique among open links. It may contain letters, digits, dots, and dashes. */
  readonly name: string;
  /** `host:port`, as the Toxiproxy server reaches it. */
  readonly upstream: string;
}

export interface Toxiproxy extends AsyncDisposable {
  readonly url: string;
  readonly origin: string;
  /** The server runs on this machine, so its links can reach servers on loopback. */
  readonly isHere: boolean;
  readonly ended: () => string | null;
  openLink(options: LinkOptions): Promise<Link>;
  /** Closes all links that are open. */
  [Symbol.asyncDispose](): Promise<void>;
}

export function linksOf(server: ToxiproxyServer, callMs = CALL_MS): Toxiproxy {
  const api = apiAt(server.url, callMs);
  // Use a unique prefix, because several runs may share a server and use the same link names.
  const prefix = `idemproof-${randomBytes(4).toString("hex")}-`;
  const open = new Set<Link>();
  return {
    url: server.url,
    origin: server.origin,
    isHere: server.listenHost === "127.0.0.1",
    ended: server.ended,
    openLink: async ({ name, upstream }) => {
      if (!/^[\w.-]+$/.test(name)) throw new Error(`"${name}" cannot be part of a path`);
      const listen = `${bracketed(server.listenHost)}:0`;
      const proxy = await api.createProxy({ name: prefix + name, listen, upstream });
      const link = linkOf(proxy, server.host, () => open.delete(link));
      open.add(link);
      return link;
    },
    [Symbol.asyncDispose]: async () => {
      await Promise.all([...open].map((link) => link.close()));
    },
  };
}

/** Thrown if the Toxiproxy server is too old. */
export class OldServer extends Failure {
  constructor(where: string, version: string) {
    super("not-ready", `${where} is Toxiproxy ${version}, which is too old: expected 2.7 or newer`);
  }
}

/** Returns the version of the Toxiproxy server at `url`. Throws if there is none, or if it is too old. */
export async function versionAt(url: string, callMs = CALL_MS): Promise<string> {
  const { host } = new URL(url);
  const text = (await apiAt(url, callMs).getVersion()).trim();
  const version = /^\{"version": *"([^"]+)"\}$/.exec(text)?.[1];
  if (version !== undefined) return version;
  // Recognise old servers: up to 2.5 the response is plain text, and in 2.6 it ends with a literal backslash and `n`.
  const old = /^(?:\{"version": *")?([12]\.\d+\.\d+)(?:"\}\\n)?$/.exec(text)?.[1];
  if (old !== undefined) throw new OldServer(`the server at ${host}`, old);
  throw new Failure("not-ready", `the server at ${host} is not Toxiproxy`);
}

function linkOf(proxy: ServerProxy, host: string, closed: () => void): Link {
  const { listen, upstream } = proxy;
  let added = 0;
  return {
    host,
    port: Number(listen.slice(listen.lastIndexOf(":") + 1)),
    add: async (toxic) => {
      added += 1;
      // Give each toxic a unique name. Otherwise Toxiproxy rejects a second toxic of the same type.
      const name = `${toxic.toxic}-${added}`;
      const found = await proxy.addToxic({ name, stream: toxic.direction, toxicity: 1, ...apiFormat(toxic) });
      return () => unlessGone(found.remove());
    },
    cut: async () => {
      await proxy.update({ enabled: false, listen, upstream });
      return () => unlessGone(proxy.update({ enabled: true, listen, upstream }));
    },
    close: async () => {
      await unlessGone(proxy.remove());
      closed();
    },
  };
}

/**
 * Awaits the removal of a fault, and ignores the error if the toxic, the link, or the server no longer exists. A
 * stopped server is reported elsewhere. A timeout stays an error, because the fault may still be active.
 */
async function unlessGone(work: Promise<unknown>): Promise<void> {
  try {
    await work;
  } catch (error) {
    const isGone = (error instanceof Refusal && error.status === 404) || error instanceof Unreachable;
    if (!isGone) throw error;
  }
}

/** The server responded with an error. */
class Refusal extends Error {
  override readonly name = "Refusal";
  readonly status: number;

  constructor(call: string, status: number, reason: string) {
    super(`Toxiproxy refused ${call}: ${reason} (${status})`);
    this.status = status;
  }
}

/** Thrown if the Toxiproxy server cannot be reached. */
class Unreachable extends Failure {}

function apiAt(url: string, callMs: number): Server {
  const api = new Server(url);
  api.api = new LimitedHttpClient(callMs);
  return api;
}

class LimitedHttpClient extends HttpClient {
  readonly #callMs: number;

  constructor(callMs: number) {
    super();
    this.#callMs = callMs;
  }

  override async get<Data>(url: string): Promise<{ data: Data }> {
    return { data: parsed(await this.#ask("GET", url)) };
  }

  override async post<Data>(url: string, body?: unknown): Promise<{ data: Data }> {
    return { data: parsed(await this.#ask("POST", url, body)) };
  }

  override async delete(url: string): Promise<void> {
    await this.#ask("DELETE", url);
  }

  override getText(url: string): Promise<string> {
    return this.#ask("GET", url);
  }

  async #ask(method: string, url: string, body?: unknown): Promise<string> {
    const { host, pathname } = new URL(url);
    const init = body === undefined ? { method } : { method, body: JSON.stringify(body) };
    const limit = AbortSignal.timeout(this.#callMs);
    try {
      const response = await fetch(url, { ...init, signal: limit });
      const text = await response.text();
      if (response.ok) return text;
      throw new Refusal(`${method} ${pathname}`, response.status, reasonIn(text));
    } catch (error) {
      if (error instanceof Refusal) throw error;
      const call = `${method} ${pathname}`;
      if (limit.aborted) {
        throw new Failure("target-lost", `Toxiproxy at ${host} did not respond to ${call} within ${this.#callMs} ms`);
      }
      const reason = messageOf(error instanceof Error && error.cause !== undefined ? error.cause : error);
      throw new Unreachable("target-lost", `Toxiproxy at ${host} does not respond to ${call} (${reason})`, {
        cause: error,
      });
    }
  }
}

function parsed<Data>(text: string): Data {
  return (text === "" ? undefined : JSON.parse(text)) as Data;
}

function reasonIn(text: string): string {
  const error = valueAt(parseJson(text), "/error");
  // Some errors of the server are plain text.
  return typeof error === "string" ? error : text.trim().slice(0, 400) || "it gave no reason";
}

function bracketed(host: string): string {
  return host.includes(":") ? `[${host}]` : host;
}
