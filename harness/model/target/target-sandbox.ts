/** `start.sandbox` in a target file, and what an entry of its `allow` means. */
import { z } from "zod";
import { hostOf } from "../../core/host.ts";

/** The host `*` stands for every host. */
export type Allowed =
  | { readonly kind: "address"; readonly host: string; readonly port: number }
  | { readonly kind: "path"; readonly path: string };

const DEFAULT_PORTS: Readonly<Record<string, number>> = {
  "http:": 80,
  "https:": 443,
  "ws:": 80,
  "wss:": 443,
  "postgres:": 5432,
  "postgresql:": 5432,
  "mysql:": 3306,
  "redis:": 6379,
  "rediss:": 6379,
  "amqp:": 5672,
  "amqps:": 5671,
  "mongodb:": 27_017,
};

const entry = z
  .union([z.string(), z.int()])
  .refine((one) => allowedBy(String(one)) !== null)
  .transform(String)
  .meta({ title: "an address with a port such as localhost:9080, a URL, or a path with a slash such as ./test.db" });

const paths = z.array(z.string().trim().min(1)).optional();

export const sandbox = z.union([
  z.boolean(),
  z.strictObject({
    allow: z
      .array(entry)
      .default([])
      .describe(
        "What else the service may use: addresses such as `localhost:9080`, `api.example.com:443`, or `*:443`, URLs, and the paths of Unix sockets, files, or folders. The service changes the originals of these paths",
      ),
    ignore: z.array(entry).optional().describe("Blocked addresses and paths whose use is no effect, such as telemetry"),
    link: paths.describe(
      "Large files or folders that the run's copy of the project leaves out. The service reads them through a link, and cannot change them",
    ),
    copy: paths.describe(
      "What the run's copy of the project also holds: files or folders outside the project, or packages that the service changes",
    ),
  }),
]);

/** Parses an entry of `allow`. Returns null if it is neither an address nor a path. */
export function allowedBy(entry: string): Allowed | null {
  const text = entry.trim().replace(/^(unix|file):(\/\/)?/, "");
  const address = /^(?:(\[[\da-f:.]+\]|[\w.-]+|\*)?:)?(\d{1,5})\/?$/i.exec(text);
  if (address !== null) return addressAt((address[1] ?? "localhost").replace(/^\[|\]$/g, ""), Number(address[2]));
  if (!text.includes("://")) return /^@|^[^:]*\//.test(text) ? { kind: "path", path: text } : null;
  if (!URL.canParse(text)) return null;
  const url = new URL(text);
  return addressAt(hostOf(url), Number(url.port || (DEFAULT_PORTS[url.protocol] ?? 0)));
}

function addressAt(host: string, port: number): Allowed | null {
  return host === "" || port < 1 || port > 65_535 ? null : { kind: "address", host: host.toLowerCase(), port };
}
