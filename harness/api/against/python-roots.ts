/**
 * Finds the folders from which the base must import its Python packages, because an installation has the branch's:
 * an editable one points at the user's folder, and any other holds a copy.
 */
import { existsSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { orElse } from "../../core/or-else.ts";
import { entriesOf, fileText } from "../../service/machine/files.ts";
import { isWithin, withoutLinks } from "../../service/sandbox/paths.ts";
import { pathsMatching } from "../../service/start/file-pattern.ts";
import { type CodeVersions, endsOf } from "./code-versions.ts";

/**
 * `places` are virtual environments, or folders of packages. The copy of the project has its own version of those in
 * `copied`, which points at the base. The result is relative to the repository's root.
 */
export function pythonRoots(
  places: readonly string[],
  copied: readonly string[],
  versions: CodeVersions,
): readonly string[] {
  const sites = places.flatMap((one) =>
    existsSync(join(one, "pyvenv.cfg")) ? pathsMatching(one, "lib/*/site-packages") : one,
  );
  const roots = [...new Set(sites)].flatMap((site) => [
    ...(isWithin(site, copied) ? [] : editableRoots(site, versions.changes.root)),
    ...copiedRoots(site, versions),
  ]);
  return [...new Set(roots)].filter((root) => versions.changedIn(root).length > 0);
}

/** The folders around the changed packages, for a service whose environment is unknown. */
export function rootsOfChangedPackages({ changes, baseRoot }: CodeVersions): readonly string[] {
  const isPackage = (folder: string): boolean => folder !== "." && existsSync(join(baseRoot, folder, "__init__.py"));
  const rootOf = (folder: string): string => (isPackage(folder) ? rootOf(dirname(folder)) : folder);
  const folders = changes.changed.filter((file) => file.endsWith(".py")).map((file) => dirname(file));
  return [...new Set(folders.filter(isPackage).map(rootOf))];
}

/** A `.pth` file lists folders of the search path. A finder maps the names of packages to their folders. */
function editableRoots(site: string, root: string): readonly string[] {
  const folders = entriesOf(site).flatMap(({ name }) => {
    if (name.endsWith(".pth")) return fileText(join(site, name)).match(/^\/.*/gm) ?? [];
    if (!/^_+editable.*\.py$/.test(name)) return [];
    return [...fileText(join(site, name)).matchAll(/'([\w.]+)'[:,] '(\/[^']*)'/g)].flatMap(
      ([, module = "", path = ""]) => {
        const [folder, end] = [path.replace(/(\/__init__)?\.py$/, ""), `/${module.replaceAll(".", "/")}`];
        return folder.endsWith(end) ? folder.slice(0, -end.length) : [];
      },
    );
  });
  return folders.map(withoutLinks).flatMap((path) => (isWithin(path, [root]) ? relative(root, path) : []));
}

/** A copy has the branch's version of a changed file, or pip has noted that it comes from the repository. */
function copiedRoots(site: string, versions: CodeVersions): readonly string[] {
  const { root, files, changed } = versions.changes;
  const recorded = new Set(entriesOf(site).flatMap(({ name }) => recordedFrom(root, join(site, name))));
  const rootsOf = (some: readonly string[], isCopy: (end: string) => boolean) =>
    some.flatMap((file) => {
      const end = endsOf(file).find(isCopy);
      return end === undefined ? [] : file.slice(0, -end.length).replace(/\/$/, "");
    });
  return [
    ...rootsOf(changed, (end) => versions.branchFileAt(join(site, end)) !== undefined),
    ...rootsOf(recorded.size > 0 ? files : [], (end) => recorded.has(end)),
  ];
}

/** The modules of a distribution, if it was installed from a folder or a wheel in the repository. */
function recordedFrom(root: string, folder: string): readonly string[] {
  if (!basename(folder).endsWith(".dist-info")) return [];
  const origin = orElse(() => fileURLToPath(JSON.parse(fileText(join(folder, "direct_url.json"))).url), undefined);
  if (origin === undefined || !isWithin(withoutLinks(origin), [root])) return [];
  return fileText(join(folder, "RECORD")).match(/^[^,\n]+\.py(?=,)/gm) ?? [];
}
