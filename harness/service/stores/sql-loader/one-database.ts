/** Rejects SQL files that use several databases, because all files are loaded into the run's single database. */
import type { Dialect } from "./script.ts";

const SWITCH = /^(?:\\c(?:onnect)?|use)\s+(?:-reuse-previous=\w+\s+)?["'`]?(?:dbname='?)?(\w[\w$-]*)/i;
const NEW_DATABASE = /^create database (?!if )["`]?([\w$-]+)/i;
const CONTENT =
  /^((create|alter|drop) (?!(or replace )?(database|schema|role|user|extension|default|system)\b)|(insert|replace|update|delete|truncate|\\?copy)\b)/i;
/** Captures the database of a qualified table name that a MySQL statement changes, such as `shop` in `shop.orders`. */
const QUALIFIED =
  /^(?:create|alter|drop|rename|truncate|insert|replace|update|delete) (?:(?:or replace|temporary|unique|ignore|into|from|table|view|trigger|function|procedure|event|if (?:not )?exists|index \S+ on) )*`?([\w$-]+)`?\./i;
/**
 * Stands for the default database, which a file uses until it has a `use` statement. Its name is unknown, so it may be
 * the same database that another file selects by name.
 */
const UNNAMED = "";

export class OneDatabase {
  readonly #ownName: string;
  readonly #dialect: Dialect;
  readonly #filled = new Set<string>();
  /**
   * The databases that a file created after the default database had already been written to. So none of them can be
   * the default database, and a write to one of them is a write to a second database.
   */
  readonly #further = new Set<string>();
  #current = UNNAMED;

  constructor(url: string, dialect: Dialect) {
    this.#ownName = URL.parse(url)?.pathname.slice(1) ?? "";
    this.#dialect = dialect;
  }

  beginFile(): void {
    this.#current = UNNAMED;
  }

  /** Throws if a statement uses a second database. Call it before each statement runs. */
  check(code: string): void {
    const [, qualifier = this.#ownName] = (this.#dialect === "mysql" && QUALIFIED.exec(code)) || [];
    if (qualifier !== this.#ownName)
      throw new Error(
        `this statement names the database ${qualifier}, but the run has its own. Remove "${qualifier}." from the names, or load the file with mysql in start.migrate`,
      );
    const [, created] = NEW_DATABASE.exec(code) ?? [];
    if (created && this.#filled.has(UNNAMED)) this.#further.add(created);
    this.#current = SWITCH.exec(code)?.[1] ?? this.#current;
    if (!CONTENT.test(code)) return;
    const named = [...this.#filled.add(this.#current)].filter((name) => name !== UNNAMED);
    if (named.length > 1 || this.#further.has(this.#current))
      throw new Error(
        `this statement is for a second database, ${this.#current}, but the run has one. Move such statements to a file in start.skipMigrations, or load the file with psql or mysql in start.migrate`,
      );
  }
}
