/**
 * Parses the key-value settings in a project's YAML, JSON, TOML, and INI files, and in its JavaScript and Python code.
 */
import { isAside, type ProjectFiles } from "../../../service/source/project-files.ts";

export interface Setting {
  readonly key: string;
  /** The keys of the enclosing sections, outermost first. */
  readonly parents: readonly string[];
  /** Undefined if code computes the value. */
  readonly value: string | undefined;
  /** The quote character around the value, or an empty string. */
  readonly quote: string;
  /** `line` is the index of the setting's line. `section` is the index of the line that opens its section, or -1. */
  readonly line: number;
  readonly section: number;
}

export interface SettingsFile {
  readonly path: string;
  readonly isCode: boolean;
  readonly lines: readonly string[];
  readonly settings: readonly Setting[];
}

export const SAMPLE_MARK = /[._-](example|sample|template|dist)\b/;

const CONFIG = /^[\w./-]+\.(ya?ml|json|toml|ini|cfg|conf|properties)$/;
const CODE = /^[\w./-]+\.([cm]?[jt]s|py)$/;
/**
 * Matches config files to skip, because only tools read them. Spring Boot resources are skipped too, because
 * environment variables override them.
 */
const OF_A_TOOL =
  /compose|package|lock|tsconfig|pyproject|openapi|swagger|postman|target\.ya?ml|resources\/|k8s|kube|helm|deploy|prometheus|grafana|sqlc/i;
const IN_CONFIG = /^\s*["']?([\w.-]+)["']?\s*[:=]\s*(?:(["'])(.*?)\2|(.*?),?\s*(?:\s#.*)?$)/g;
const IN_CODE = /\b(\w+)["']?\s*[:=]\s*(?:(?:(["'])([^"']*)\2|(\d+|null|None))(?=\s*(?:[,;)}#]|\/\/|$)))?/g;
const HEADING = /^\[+([\w.: -]+)\]+\s*$/;
const COMMENT = /^\s*([#;*]|\/[/*]|$)/;

export function configFiles(files: ProjectFiles): readonly SettingsFile[] {
  return files.paths
    .filter((path) => CONFIG.test(path.replace(SAMPLE_MARK, "")) && !OF_A_TOOL.test(path) && !isAside(path))
    .map((path) => settingsFile(path, files.text(path), false));
}

export function codeFiles({ sources }: ProjectFiles): readonly SettingsFile[] {
  return sources
    .filter(({ path }) => CODE.test(path) && !path.startsWith("../"))
    .map(({ path, text }) => settingsFile(path, text, true));
}

function settingsFile(path: string, text: string, isCode: boolean): SettingsFile {
  const lines = text.split("\n");
  let open: { line: number; depth: number; key: string }[] = [];
  const settings = lines.flatMap((one, line): readonly Setting[] => {
    if (COMMENT.test(one)) return [];
    const [, heading] = (!isCode && HEADING.exec(one)) || [];
    const depth = heading === undefined ? one.search(/\S/) : -1;
    const around = open.filter((parent) => parent.depth < depth);
    const pairs = heading === undefined ? [...one.matchAll(isCode ? IN_CODE : IN_CONFIG)] : [];
    open = [...around, { line, depth, key: heading ?? pairs[0]?.[1] ?? "" }];
    // A call or an object with all its keys on one line counts as a separate section.
    const isInline = isCode && pairs.length > 1 && /[({].*[:=].*,/.test(one);
    return pairs.map(([, key = "", quote = "", quoted, bare]) => ({
      key,
      parents: around.map((parent) => parent.key).filter(Boolean),
      value: quoted ?? bare,
      quote,
      line,
      section: isInline ? line : (around.at(-1)?.line ?? -1),
    }));
  });
  return { path, isCode, lines, settings };
}
