/** Finds the package registries and proxies that a build may need, also on this machine or at an unusual port. */

import { homedir } from "node:os";
import { resolve } from "node:path";
import { entriesOf, fileText } from "../machine/files.ts";
import type { Variables } from "./tool-folders.ts";

/** These stay open even if an env file of the project names them, or a host with the same address. */
// biome-ignore format: a list
const PUBLIC = [
  "registry.npmjs.org", "registry.yarnpkg.com", "pypi.org", "files.pythonhosted.org", "proxy.golang.org",
  "sum.golang.org", "repo.maven.apache.org", "index.crates.io", "static.crates.io", "rubygems.org", "github.com",
];
// biome-ignore format: a list
const USER_SETTINGS = [
  ".npmrc", ".yarnrc", ".yarnrc.yml", ".bunfig.toml", ".pip/pip.conf", ".config/pip/pip.conf", "/etc/pip.conf",
  ".config/uv/uv.toml", ".condarc", ".config/go/env", ".cargo/config.toml", ".m2/settings.xml", ".gradle/init.gradle",
  ".gemrc", ".bundle/config", ".gitconfig",
];
const PROJECT_SETTINGS =
  /^(\.npmrc|\.yarnrc(\.yml)?|bunfig\.toml|package-lock\.json|pnpm-lock\.yaml|\w+\.lock|requirements.*\.txt|pyproject\.toml|uv\.toml|Pipfile|Gemfile|pom\.xml|(build|settings)\.gradle(\.kts)?|composer\.json)$/;
/** A variable or an option that names a registry or a proxy, and its value. */
const SETTING = /(?:proxy|registry|index|mirror|repository|find.links| -i)[\w-]*[= ]\s*["']?(\S+)/gi;
/** Only an address with a port needs an entry, because a build may download from the usual ports. */
const WITH_PORT = /\b(?:https?|socks\w*|ssh|git):\/\/(?:[^\s/@]{0,200}@)?([\w.-]+:\d+)/g;
const BARE_ADDRESS = /^[\w.-]+:\d+\/?$/;
const COMMENT = /^\s*(#|;|\/\/ ).*/gm;

/** Returns entries for the sandbox's `allow`. `folders` are those of the project, and `command` is the build. */
export function registriesOf(folders: readonly string[], command: string, env: Variables): readonly string[] {
  const files = [
    ...USER_SETTINGS.map((path) => resolve(homedir(), path)),
    ...[env["npm_config_userconfig"], env["NPM_CONFIG_USERCONFIG"], env["PIP_CONFIG_FILE"]].flatMap((one) => one ?? []),
    ...folders.flatMap((folder) =>
      entriesOf(folder).flatMap(({ name }) => (PROJECT_SETTINGS.test(name) ? resolve(folder, name) : [])),
    ),
  ];
  const settings = [command, ...Object.entries(env).map(([name, value]) => `${name}=${value}`)]
    .flatMap((text) => [...text.matchAll(SETTING)])
    .map(([, value = ""]) => (BARE_ADDRESS.test(value) ? `http://${value}` : value));
  const texts = [...settings, ...files.map((path) => fileText(path).replace(COMMENT, ""))];
  const addresses = texts.flatMap((text) => [...text.matchAll(WITH_PORT)].map(([, address = ""]) => address));
  return [...new Set(addresses), ...PUBLIC.map((host) => `${host}:443`), ...(env["SSH_AUTH_SOCK"]?.match(/.+/) ?? [])];
}
