/**
 * Replaces the mounts of a stack, so that no container can change a file or a volume of the developer. Volumes and data
 * folders start empty. Other writable mounts are copies. Only read-only mounts stay.
 */
import { statSync } from "node:fs";
import { isAbsolute, join, relative } from "node:path";
import { Failure } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { entriesOf } from "../machine/files.ts";
import type { Mount, Project } from "./project.ts";

export interface PlannedMount {
  /**
   * What happens to the mount. `volume` replaces it with an empty volume, `folder` and `file` replace it with a copy,
   * and `drop` removes it.
   */
  readonly action: "keep" | "volume" | "folder" | "file" | "drop";
  readonly mount: Mount;
}

export interface MountOwner {
  /** The kind of service that has the mount. `application` means that it runs the user's own code. */
  readonly role: "application" | "store" | "other";
  /** The paths that the image or the variables declare as data. */
  readonly dataPaths: readonly string[];
}

/**
 * System folders are never mounted. Even a read-only mount allows connecting to a socket, such as Docker's or a
 * database's.
 */
const SYSTEM_FOLDER =
  /^\/(tmp|var|var\/lib\/docker(\/.*)?|(var\/)?run(\/(?!media\/|desktop\/).*)?|(proc|sys|dev)(\/.*)?)?$/;
const DATA_PATH = /^\/(data|bitnami|var\/lib)(\/[^/]+)?(\/data)?$/;
const SETUP_PATH = /^\/etc\/|init|conf|script|seed|schema|migration|fixture|cert|ssl|secret|\/sql\b/;
const DATA_FILE = /^(PG_VERSION|ibdata1|aria_log_control|WiredTiger|appendonlydir|mnesia)$/;

/** Decides what to do with each mount. Returns the planned mounts by service name. */
export function planMounts(
  project: Project,
  ownerOf: (service: string) => MountOwner,
): Readonly<Record<string, readonly PlannedMount[]>> {
  const planned = Object.keys(project.services).map((name) => {
    const mounts = mountsOf(project, name).map((mount) => asBind(project, mount));
    return [name, mounts.map((mount) => ({ mount, action: actionFor(mount, ownerOf(name)) }))] as const;
  });
  // If one service gets a replacement for a folder, services that mount it read-only get the same one, so that they
  // still share it.
  const binds = planned.flatMap(([, mounts]) => mounts).filter(({ mount }) => mount.type === "bind");
  const shared = ({ mount, action }: PlannedMount): PlannedMount => {
    const actions = binds.filter((one) => one.mount.source === mount.source).map((one) => one.action);
    if (mount.type !== "bind" || action !== "keep") return { mount, action };
    return { mount, action: (["folder", "file", "volume"] as const).find((one) => actions.includes(one)) ?? action };
  };
  return Object.fromEntries(planned.map(([name, mounts]) => [name, mounts.map(shared)]));
}

function mountsOf(project: Project, name: string): readonly Mount[] {
  const { volumes = [], volumes_from = [] } = project.services[name] ?? {};
  const inherited = volumes_from.flatMap((text) => {
    const [from = "", mode] = text.replace(/^service:/, "").split(":");
    if (from === "container")
      throw new Failure(
        "usage",
        `start.compose: ${name} uses the volumes of a container outside the stack (volumes_from)`,
      );
    return mountsOf(project, from).map((mount) => ({
      ...mount,
      ...(mount.type === "volume" && { source: mount.source ?? `${from}:${mount.target}` }),
      ...(mode === "ro" && { read_only: true }),
    }));
  });
  const own = volumes.map((mount) =>
    mount.type === "volume" ? { ...mount, source: mount.source ?? `${name}:${mount.target}` } : mount,
  );
  const all = [...inherited, ...own].map((mount) => ({ ...mount, target: mount.target.replace(/(.)\/+$/, "$1") }));
  return [...new Map(all.map((mount) => [mount.target, mount])).values()];
}

/** Treats a named volume as a bind mount if it points to a folder of this machine. */
function asBind({ volumes = {} }: Project, mount: Mount): Mount {
  const { o = "", device = "" } = (mount.type === "volume" && volumes[mount.source ?? ""]?.driver_opts) || {};
  if (!o.includes("bind") || !isAbsolute(device)) return mount;
  return { type: "bind", source: device, target: mount.target, read_only: mount.read_only ?? false };
}

function actionFor({ type, source = "", target, read_only }: Mount, owner: MountOwner): PlannedMount["action"] {
  if (type === "volume") return "volume";
  if (type !== "bind") return type === "tmpfs" || type === "image" ? "keep" : "drop";
  // The path may be missing, or only a database's system user may read it.
  const facts = orElse(() => statSync(source), undefined);
  if (SYSTEM_FOLDER.test(source) || source.endsWith(".sock")) return facts?.isFile() && read_only ? "keep" : "drop";
  if (facts === undefined) return "volume";
  if (facts.isFile()) {
    if (owner.role === "store" && /\.(rdb|aof)$/.test(target)) return "drop";
    return read_only ? "keep" : "file";
  }
  if (!facts.isDirectory()) return "drop";
  if (holdsData(source) || isDataPath(target, owner)) return "volume";
  if (read_only) return entriesOf(source).some((entry) => entry.isSocket()) ? "drop" : "keep";
  return owner.role === "store" && !SETUP_PATH.test(target) ? "volume" : "folder";
}

function isDataPath(target: string, { role, dataPaths }: MountOwner): boolean {
  if (role === "application" || /^\/etc\/|initdb/.test(target)) return false;
  return DATA_PATH.test(target) || dataPaths.some((path) => isWithin(target, path));
}

/** Whether the folder contains the data files of a database. */
export function holdsData(folder: string): boolean {
  return entriesOf(folder).some(({ name }) => DATA_FILE.test(name));
}

/**
 * The host paths to skip when `source` is copied: data folders, and paths that another mount hides in every service.
 */
export function omittedFrom(
  source: string,
  mounts: Readonly<Record<string, readonly PlannedMount[]>>,
): readonly string[] {
  const emptied = Object.values(mounts)
    .flat()
    .flatMap(({ action, mount }) => (action === "volume" && mount.type === "bind" ? (mount.source ?? []) : []));
  const [hidden = [], ...others] = Object.values(mounts).flatMap((own) =>
    own
      .filter(({ mount }) => mount.source === source)
      .map(({ mount: { target } }) =>
        own
          .filter(({ action, mount }) => action !== "drop" && mount.target !== target && isWithin(target, mount.target))
          .map(({ mount }) => join(source, relative(target, mount.target))),
      ),
  );
  return [...emptied, ...hidden.filter((path) => others.every((paths) => paths.includes(path)))];
}

function isWithin(folder: string, path: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}
