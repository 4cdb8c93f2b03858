/** Explains one access that the sandbox has blocked, and says what to change. */

import { homedir } from "node:os";
import { relative } from "node:path";
import type { Blocked } from "../../core/fail.ts";
import { isWithin, withoutLinks } from "./paths.ts";
import { addressText, type Block, isAbsent, subjectOf } from "./policy.ts";
import { type Holder, holderOf } from "./project-search.ts";

/** `entry` names the address or path as `allow` takes it. */
export type Explained = Blocked & { readonly entry: string };

const HTTPS_PORT = 443;
const NAME_BY_PORT: Readonly<Record<number, string>> = { 3306: '"${mysql}"', 5672: '"${amqp}"', 6379: '"${redis}"' };
const ANY_NAME = '"${postgres}" or "${dependency.NAME}"';
const MAIL_PORTS = [25, 465, 587, 1025];
const MAIL_ADVICE =
  "To test its mails, add dependencies: { smtp: { preset: smtp } }, and give it ${dependency.smtp.host} and ${dependency.smtp.port}.";
const OF_A_BUILD = "move that step from start.install to start.migrate, which gets the run's own stores and folders.";
const LIST = new Intl.ListFormat("en");

/** Searches the project in `directory` for the blocked address or path. */
export async function explained(block: Block, directory: string, isOfBuild: boolean): Promise<Explained> {
  const [kind, subject] = [block.kind, subjectOf(block)];
  if (block.kind === "unreadable") {
    const text = `the sandbox blocked all connections and writes of ${subject}, because the system hides its calls. Run it as the same user, or set start.sandbox: false`;
    return { kind, subject, places: [], entry: subject, text };
  }
  const holder = await holderOf(block, directory);
  const { places } = holder;
  const [ofPackage] = /^.*\/(node_modules\/(@[^/]+\/)?|site-packages\/)[^/]+/.exec(subject) ?? [];
  const entry =
    block.kind === "address"
      ? addressText({ host: holder.host ?? block.host, port: block.port })
      : nearPath((kind === "original" && ofPackage) || block.path, directory);
  const thing = kind === "address" || kind === "socket" ? "address" : "path";
  const where =
    places.length === 0
      ? `No file of the project seems to hold that ${thing}`
      : `That ${thing} is in ${LIST.format(places)}`;
  const variable = variableFor(block, holder);
  const text = [
    `${whatHappened(block, entry)}. ${where}.`,
    `  Either ${isOfBuild ? OF_A_BUILD : repairOf(block, entry, variable)}`,
    `  Or, if a test may change the data there, allow it in start: sandbox: { allow: [${JSON.stringify(entry)}] }`,
    ...(block.kind === "address" && block.port === HTTPS_PORT && !isOfBuild
      ? ["  If it downloads packages, do that in start.install."]
      : []),
    ...mailAdviceFor(block).map((line) => `  ${line}`),
  ].join("\n");
  return { kind, subject, places, entry, text, ...(variable && !isOfBuild && { variable }) };
}

export function mailAdviceFor(block: Block): readonly string[] {
  return block.kind === "address" && MAIL_PORTS.includes(block.port) ? [MAIL_ADVICE] : [];
}

export function moveBy({ name, value }: NonNullable<Blocked["variable"]>): string {
  return `move it into the run's own folder, in start: env: { ${name}: ${JSON.stringify(value)} }`;
}

function whatHappened(block: Exclude<Block, { kind: "unreadable" }>, entry: string): string {
  switch (block.kind) {
    case "address":
    case "socket":
      return isAbsent(block)
        ? `the service or its test tried to connect to ${entry}, which is no server of this run`
        : `the sandbox blocked a connection to ${entry}, which is no server of this run`;
    case "file":
      return `the sandbox blocked a change of ${entry}, a database file from before this run`;
    case "existing":
      return `the sandbox blocked a change of ${entry}, which is from before this run`;
    case "original":
      return `the sandbox blocked a change of ${block.path}, which is outside the run's copy of the project`;
    case "new-database":
      return `the sandbox blocked the creation of the database ${entry}, which is outside the run's folders`;
  }
}

function repairOf(block: Block, entry: string, variable: Blocked["variable"]): string {
  if (block.kind === "original")
    return /\/(node_modules|site-packages)\//.test(block.path)
      ? `move that step to start.install, or copy the package too, in start: sandbox: { copy: [${JSON.stringify(entry)}] }`
      : "use a relative path, or one in ${scratch}. If a link or `..` leads there, name its folder in start.sandbox.copy.";
  if (variable !== undefined) return moveBy(variable);
  const isAddress = block.kind === "address" || block.kind === "socket";
  const example = isAddress
    ? (NAME_BY_PORT[block.kind === "address" ? block.port : 0] ?? ANY_NAME)
    : '"${scratch}/test.db"';
  return `change the project to take the ${isAddress ? "address" : "path"} from a variable, and set that in start.env to a name such as ${example}.`;
}

/** The variable that moves a blocked file into `${scratch}`: the project's own, or else `HOME`. */
function variableFor(block: Block, { variable }: Holder): Blocked["variable"] {
  if (block.kind !== "file" && block.kind !== "existing" && block.kind !== "new-database") return undefined;
  if (variable !== undefined) {
    const isFolder = /(DIR|DIRECTORY|FOLDER|HOME|ROOT)$/.test(variable.name);
    const file = `\${scratch}/${block.path.replace(/.*\//, "")}`;
    return { name: variable.name, value: isFolder ? "${scratch}" : `${variable.scheme}${file}` };
  }
  const isInDotFolder = relative(withoutLinks(homedir()), block.path).match(/^\.[^./]/) !== null;
  return isInDotFolder ? { name: "HOME", value: "${scratch}" } : undefined;
}

function nearPath(path: string, directory: string): string {
  return path !== directory && isWithin(path, [directory]) ? `./${relative(directory, path)}` : path;
}
