/**
 * Builds `sed -E` commands that replace hard-coded addresses in a file. The commands never contain the old values,
 * which may be secret.
 */

import { type Drivers, kindIn, storeOnPort, storeValue } from "../databases/store-variables.ts";
import { sqlKindOf } from "../stacks/stack.ts";
import { upperName } from "./env-values.ts";
import type { Setting, SettingsFile } from "./settings.ts";

const STORE_URL = /\b((?:postgres(?:ql)?|mysql|mariadb|rediss?|amqps?)(?:\+\w+)?):\/\/[^\s"'`]+/g;
const HOST = /^(.*?)_?(HOST(NAME)?|ADDR(ESS)?)$/;
const PARTS = {
  port: /^PORT$/,
  user: /^USER(_?NAME)?$/,
  password: /^(PASS(WORD)?|PWD)$/,
  database: /^(DB|DATABASE|(DB|DATABASE)?_?NAME)$/,
  ssl: /^SSL_?MODE$/,
};
const OF_SQL = /\b(DB|DATABASE|DATASOURCE|SQL|POSTGRES\w*|PG|MYSQL|MARIADB)\b/;
const OF_ANOTHER_STORE = /MONGO|CLICKHOUSE|INFLUX|NEO4J|ELASTIC|DYNAMO/;
const WORD_START = "(^|[^[:alnum:]_])";
const SPACES = "[[:space:]]*";

export function storeEdits(file: SettingsFile, drivers: Drivers): readonly string[] {
  const kind = sqlKindOf(drivers.libraries);
  const whole = (value: string) => storeValue("", value, kind ?? "postgres", drivers);
  const urls = [...file.lines.join("\n").matchAll(STORE_URL)].map(
    ([url, scheme = ""]) => `s~${literal(scheme)}://[^[:space:]"'\`]+~${whole(url)}~g`,
  );
  // Addresses that are not URLs, such as `host=localhost dbname=shop` or an SQLite path. An SQLite path in code is
  // handled by the scratch copy.
  const others = file.settings.flatMap((setting) => {
    const { value = "" } = setting;
    const named = value.search(STORE_URL) < 0 ? kindIn(value) : undefined;
    return named === undefined || (file.isCode && named === "sqlite") ? [] : edit(file, setting, `${whole(value)}`);
  });
  const parts = file.settings.flatMap((host) => addressEdits(file, host, kind === "sqlite" ? null : kind));
  return [...new Set([...urls, ...others, ...parts])];
}

/** `port` is the port on which the service was seen to listen. */
export function portEdits(file: SettingsFile, port: string): readonly string[] {
  const atEnd = new RegExp(`^((?:https?://)?[\\w.]*:)?${port}/?$`);
  return file.settings
    .filter(({ key, value = "" }) => /port|addr|listen|bind|host/i.test(key) && atEnd.test(value))
    .map((setting) => edit(file, setting, `${atEnd.exec(setting.value ?? "")?.[1] ?? ""}\${port}`));
}

/** Edits `host` and the settings beside it that hold the other parts of the address. */
function addressEdits(file: SettingsFile, host: Setting, kind: "postgres" | "mysql" | null): readonly string[] {
  const [, prefix] = HOST.exec(upperName(host.key)) ?? [];
  if (prefix === undefined) return [];
  const beside = file.settings.filter(
    ({ key, section }) => section === host.section && upperName(key).startsWith(prefix),
  );
  const [port, user, password, database, ssl] = Object.values(PARTS).map((part) =>
    beside.find(({ key }) => part.test(upperName(key).slice(prefix.length).replace(/^_/, ""))),
  );
  const [, ownPort] = /:(\d+)$/.exec(host.value ?? "") ?? [];
  const label = upperName(`${file.lines[host.section]?.replace(/["'][^"']*["'](?!:)/g, "") ?? ""} ${prefix}`);
  const isSql = OF_SQL.test(label.replaceAll("_", " ")) || (database && user && !/^NAME$/i.test(database.key));
  const store = label.includes("REDIS") ? "redis" : (storeOnPort(ownPort ?? port?.value ?? "") ?? (isSql && kind));
  if (!store || OF_ANOTHER_STORE.test(label)) return [];
  const named = (part: string): string => `\${${store}.${part}}`;
  const isRedis = store === "redis";
  const values = [
    [host, ownPort === undefined ? named("host") : `${named("host")}:${named("port")}`],
    [port, named("port")],
    [password, isRedis ? "" : named("password")],
    [isRedis ? undefined : user, named("user")],
    [isRedis ? undefined : database, named("database")],
    [ssl, "disable"],
  ] as const;
  return values.flatMap(([setting, value]) => (setting?.value === undefined ? [] : edit(file, setting, value)));
}

function edit(file: SettingsFile, setting: Setting, value: string): string {
  const { quote } = setting;
  const isInList = file.isCode || file.path.includes(".json");
  const old = quote === "" ? (isInList ? "[[:alnum:]]+" : ".*") : `${quote}[^${quote}]*${quote}`;
  const isBare = /^\$\{(\w+\.)?port\}$/.test(value) || /\.(ini|cfg|conf|properties)\b/.test(file.path);
  const around = quote || (isBare ? "" : '"');
  // If the key had no value, add the space that YAML requires after the colon.
  const space = quote === "" && setting.value === "" ? " " : "";
  const key = `${WORD_START}(${literal(setting.key)}["']?${SPACES}[:=]${SPACES})`;
  return `${linesOf(file, setting)}s~${key}${old}~\\1\\2${space}${around}${value}${around}~`;
}

/**
 * The `sed` address that selects the setting. A line number is the last resort, because edits and compilers move lines.
 */
function linesOf({ lines }: SettingsFile, { key, line, section }: Setting): string {
  const isSingle = (pattern: string) => lines.filter((one) => new RegExp(`\\b${pattern}`).test(one)).length === 1;
  if (isSingle(`${literal(key)}["']?\\s*[:=]`)) return "";
  const opening = literal(/\w+[^\w/]*$/.exec(lines[section]?.trimEnd() ?? "")?.[0] ?? "");
  if (opening === "" || section === line || !isSingle(`${opening}\\s*$`)) return String(line + 1);
  return `/${WORD_START}${opening}${SPACES}$/,/${WORD_START}${literal(key)}["']?${SPACES}[:=]/`;
}

function literal(text: string): string {
  return text.replaceAll(/[.*+?^$(){|[\\]/g, "\\$&");
}
