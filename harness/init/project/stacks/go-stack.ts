/** Detects a Go project, and proposes how to build and start it. */
import { dirname } from "node:path";
import { ranked } from "../../../http/samples/sample.ts";
import { isAside, type ProjectFiles, type SourceFile } from "../../../service/source/project-files.ts";
import { kindIn } from "../databases/store-variables.ts";
import { documentedSubcommands, imageSubcommand } from "../documented-commands.ts";
import { withOverlay } from "./go-overlay.ts";
import { goRecipes } from "./go-recipes.ts";
import { chained, type SqlKind, type Stack } from "./stack.ts";

const WORKER = /worker|consumer|relay/;
const MIGRATOR = /migrat|\bgoose\b/;
const SEEDER = /seed/;
const LISTENS = /ListenAndServe|\.Listen\(/;
/** Frameworks start listening with these calls, but command-line tools use the same names. */
const MAY_LISTEN = /\.(Run|Start|Serve)\(/;
const RECIPE_THAT_RUNS = /^(run|start|serve|dev|local)\w*:.*(\n\t.*)+/gm;
const READS_PORT = /"((APP|API|SERVER|HTTP|WEB|SERVICE|LISTEN|BIND)_)*(PORT|ADDR|ADDRESS)\b/;
const FIXED_PORT =
  /(?:ListenAndServe\(|\.Run\(|\.Start\(|\.Listen\((?:"tcp", )?|\bAddr: +|\b(?:addr|port) :?= )"((?:localhost|[\d.]*):(?!6379|5432)\d{4})"/;
const FIXED_DATABASE = /"((?:postgres(?:ql)?:\/\/|host=|[\w:]+@tcp\()[^"%'\\]{8,})"(?! *\+)/;
const FIXED_REDIS = /\bAddr: +"([\w.]*:6379)"/;
const FLAG = /\bflag\.(?:String|Int)(?:Var)?\((?:&[\w.]+, *)?"([\w-]+)", *([^,]*)/g;

/** A string in the code that a variable replaces in the copy that gets compiled. */
interface Replacement {
  readonly path: string;
  readonly text: string;
  readonly name: string;
  readonly value: string;
}

export function goStack(files: ProjectFiles): Stack | null {
  const code = files.sources.filter(({ path }) => path.endsWith(".go"));
  const mains = code.filter(
    ({ text }) => /^package main\b/m.test(text) && /^func main\(/m.test(text) && !/go:build ignore/.test(text),
  );
  const programOf = (path: string): string => {
    // If a folder has several `main` functions, build the single file, because the folder would not compile.
    if (mains.some((one) => one.path !== path && dirname(one.path) === dirname(path))) return `./${path}`;
    return dirname(path) === "." ? "." : `./${dirname(path)}`;
  };
  const made = (files.text("Makefile").match(RECIPE_THAT_RUNS) ?? []).flatMap((recipe) => recipe.split(/\s+/));
  const signsOf = ({ path, text }: SourceFile): number =>
    (LISTENS.test(text) ? 3 : Number(MAY_LISTEN.test(text))) +
    2 * Number(made.some((word) => [path, `${dirname(path)}/`, dirname(path)].includes(word.replace(/^\.\//, ""))));
  const programs = ranked(mains, (one) => -signsOf(one)).map(({ path }) => programOf(path));
  const [server, ...rest] = ranked(
    programs.filter((one) => ![WORKER, MIGRATOR, SEEDER].some((pattern) => pattern.test(one))),
    (one) => 2 * Number(isAside(one)) - Number(/api|serve|app|web|http|^\.$/.test(one)),
  );
  const rivals = rest.filter(
    (one) => !isAside(one) && mains.some((main) => programOf(main.path) === one && signsOf(main) > 0),
  );
  if (!files.has("go.mod") || server === undefined) return null;
  // Also list the imports in the code, because go.mod may mark a module as indirect although the code imports it.
  const libraries = [...new Set(code.flatMap(({ text }) => text.match(/(?<=")\w+\.\w+\/[\w./-]+(?="$)/gm) ?? []))]
    .concat(files.text("go.mod").replaceAll(/^.*\/\/ indirect$/gm, ""))
    .join("\n");
  const urlOf = (kind: SqlKind): string | undefined =>
    kind === "mysql"
      ? "${mysql.user}:${mysql.password}@tcp(${mysql.host}:${mysql.port})/${mysql.database}?parseTime=true"
      : kind === "postgres" && libraries.includes("lib/pq")
        ? "${postgres}?sslmode=disable"
        : undefined;
  const addressLike = (text: string): string | undefined => {
    const kind = kindIn(text);
    return kind === "sqlite" ? "${scratch}/app.db" : kind && (urlOf(kind) ?? `\${${kind}}`);
  };
  const textOf = (program: string): string =>
    code.flatMap(({ path, text }) => (dirname(path) === program.replace("./", "") ? text : [])).join("\n");
  const flagsOf = (program: string) =>
    [...textOf(program).matchAll(FLAG)].flatMap(([, name = "", usual = ""]) => {
      if (/^(http[-_]?)?(port|addr|address|listen)$/.test(name))
        return ` -${name} ${/:|addr/.test(name + usual) ? "127.0.0.1:" : ""}\${port}`;
      const address = addressLike(usual.replaceAll('"', "") || (/dsn$/.test(name) ? "postgres://" : ""));
      return address === undefined ? [] : ` -${name} '${address}'`;
    });
  const flags = flagsOf(server);
  const replacements = replacementsIn(files, flags.join(), addressLike);
  const recipes = goRecipes(files, server);
  const build = (name: string, program: string | undefined): string | undefined =>
    program &&
    `${recipes.build}${files.has("go.sum") || libraries.search(/^require/m) < 0 ? "" : " -mod=mod"} -o .idemproof/${name} ${program}`;
  const [worker, migrator, seeder] = [WORKER, MIGRATOR, SEEDER].map((pattern) =>
    programs.find((one) => pattern.test(one)),
  );
  const migrating = migrator ? textOf(migrator) : "";
  const direction = /"up"|goose\.Run/.test(migrating) && !/flag\.String/.test(migrating) ? " up" : "";
  const builds = chained(
    build("server", server),
    build("worker", worker),
    build("migrate", migrator),
    build("seed", seeder),
  );
  const edits = replacements.map(({ path, text, name }) => ({
    path,
    script: `\\|${text}|s|^const |var |; s|${text}|run_.Getenv("${name}")|`,
  }));
  const bare = `.idemproof/server${flags.join("")}`;
  const withWord = (word: string | undefined) => word && `${bare} ${word}`;
  // The Makefile's arguments may fix the port, and they lack the flags that lead to the run's stores.
  const ofMakefile = flags.length === 0 && !/\d{4}/.test(recipes.start ?? "") ? recipes.start : undefined;
  const commands = [withWord(imageSubcommand(files)), ofMakefile, bare, ...documentedSubcommands(files).map(withWord)];
  const [command = bare, ...otherCommands] = new Set(commands.flatMap((one) => one ?? []));
  return {
    title: "Go",
    install: withOverlay(builds ?? "", edits),
    migrate: migrator ? `.idemproof/migrate${direction}` : recipes.migrate,
    seed: seeder && ".idemproof/seed",
    command,
    otherCommands,
    programs: [
      { path: server, command },
      ...rivals.map((path) => ({ path, command: `.idemproof/server${flagsOf(path).join("")}` })),
    ],
    workers: worker ? { worker: ".idemproof/worker" } : {},
    env: Object.fromEntries(replacements.map(({ name, value }) => [name, value])),
    libraries,
    urlOf,
  };
}

/**
 * Finds hard-coded addresses to replace. A fixed port would allow only one replica, and a fixed database belongs to the
 * developer.
 */
function replacementsIn(
  files: ProjectFiles,
  flags: string,
  addressLike: (text: string) => string | undefined,
): readonly Replacement[] {
  const port = files.find(READS_PORT) || flags.includes("${port}") ? undefined : files.find(FIXED_PORT);
  const readsDatabase = files.find(/"\w*(DB|DATABASE|DSN|POSTGRES|PG|MYSQL)\w*["\s,]/) || flags.includes("'");
  const database = readsDatabase ? undefined : files.find(FIXED_DATABASE);
  const all = [
    [port, "LISTEN_ADDRESS", "127.0.0.1:${port}"],
    [files.find(FIXED_REDIS), "REDIS_ADDR", "${redis.host}:${redis.port}"],
    [database, "DATABASE_URL", addressLike(database?.match[1] ?? "")],
  ] as const;
  return all.flatMap(([found, name, value]) => {
    // Build a `sed` pattern that matches only this address, and does not contain its password.
    const text = `"${/^[\w:]+@/.test(found?.match[1] ?? "") ? '[^"]*@tcp(' : (found?.match[1]?.replace(/(:\/\/|=).*/, "$1") ?? "")}[^"]*"`;
    return found && value && /^[\w/.-]+\.go$/.test(found.path) ? { path: found.path, text, name, value } : [];
  });
}
