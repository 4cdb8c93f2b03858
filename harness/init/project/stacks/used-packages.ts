/** Ignores packages that are listed but that no code uses. They are often left over from an earlier design. */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { sqlKindOf } from "./stack.ts";

const IMPORTS_PRISMA = /PrismaClient|(from|require\(|import\()\s*["'][^"']*prisma/i;
const IMPORTS_OTHER = /(from|require\()\s*["'](sequelize|typeorm|knex|drizzle-orm|mongoose|@mikro-orm)\b/;

/** Even if no code imports Prisma, its schema may be the only thing that creates the tables for a plain driver. */
export function usesPrisma(files: ProjectFiles, scripts: Readonly<Record<string, string>>): boolean {
  if (files.find(IMPORTS_PRISMA)) return true;
  const sql = files.paths.filter((path) => path.endsWith(".sql"));
  const hasOwnTables = sql.length > 0 && !sql.some((path) => path.endsWith("/migration.sql"));
  const isRun = Object.values(scripts).some((script) => /\bprisma (migrate|db)\b/.test(script));
  return !files.find(IMPORTS_OTHER) && (isRun || !hasOwnTables);
}

/**
 * Drops SQL drivers that the code never mentions. A dialect name counts as a mention, because an ORM loads its driver
 * itself. Keeps all if the code mentions none.
 */
export function withoutIdleDrivers(files: ProjectFiles, packages: readonly string[]): readonly string[] {
  const kindOf = (name: string) => sqlKindOf(`"${name}"`);
  const kinds = [...new Set(packages.flatMap((name) => kindOf(name) ?? []))];
  if (kinds.length < 2) return packages;
  const words = files.sources.flatMap(({ text }) => text.match(/(?<=["'`])[\w@/-]{2,40}(?=["'`:])/g) ?? []);
  const idle = kinds.filter((kind) => !words.some((word) => kindOf(word) === kind));
  return idle.length === kinds.length
    ? packages
    : packages.filter((name) => !idle.some((kind) => kind === kindOf(name)));
}
