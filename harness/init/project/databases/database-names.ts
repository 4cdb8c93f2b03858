/** If variables point to different databases of the same kind, gives each a separate database in the run. */

interface Named {
  readonly name: string;
  readonly value: string;
}

/** Words in a variable name that say how or where a database is used, but not which database it is. */
const ROLE =
  /^(DB|DATABASE|DATASOURCE|SQL|SQLALCHEMY|TYPEORM|PRISMA|SPRING|JDBC|POSTGRES(QL)?|PG\w*|DB\w+|MYSQL|MARIADB|SQLITE|UR[LI]|DSN|CONN(ECTION)?|STR(ING)?|HOST(NAME)?|SERVER|ADDR(ESS)?|PORT|USER(NAME)?|PASS(WORD)?|PWD|NAME|PATH|FILE(NAME)?|APP|MAIN|PRIMARY|DEFAULT|MASTER|WRITER?|READ(ER|ONLY)?|ONLY|R[OW]|REPLICA|SLAVE|DIRECT|(UN)?POOL\w*|NON|A?SYNC|MIGRAT\w+|ALEMBIC|ADMIN|OWNER|ROOT|TEST(ING)?|DEV\w*|LOCAL|PROD\w*|STAGING|DOCKER|PUBLIC|PRIVATE|INTERNAL|EXTERNAL)$/;
const SERVER = /\$\{(postgres|mysql)(?=[.}])/g;
const FILE = "${scratch}/app.db";

/**
 * `sources` lists the variables that the code reads, with the project's own values. The first database of each kind
 * keeps its plain placeholder, such as `${postgres}`.
 */
export function withDatabasesApart<Variable extends Named>(
  variables: readonly Variable[],
  sources: readonly Named[],
): readonly Variable[] {
  const names = new Map<string, string>();
  for (const kind of ["${postgres", "${mysql", FILE]) {
    const own = variables.filter(({ name, value }) => value.includes(kind) && sources.some((one) => one.name === name));
    const databases = new Map<string, string>();
    for (const { name } of own.filter(isWhole)) {
      const written = sources.find((one) => one.name === name)?.value ?? "";
      const database = /([\w.-]+)(\?.*)?$/.exec(/dbname=\S+/.exec(written)?.[0] ?? written)?.[1];
      // A variable without a value may be an alias of the first database, unless its name has a subject such as
      // `ledger`.
      if (!databases.has(subjectOf(name))) databases.set(subjectOf(name), database ?? subjectOf(name));
    }
    const [main] = [databases.get("") ?? [], ...databases.values()].flat();
    for (const { name } of own) {
      const database = databases.get(subjectOf(name));
      const [subject] = [...databases].find(([, one]) => one === database) ?? [];
      if (subject !== undefined && database !== main) names.set(name, subject);
    }
  }
  return variables.map((variable) => {
    const name = names.get(variable.name);
    if (name === undefined) return variable;
    const value = variable.value
      .replace(SERVER, (start) => `${start}.${name}`)
      .replace(FILE, () => `\${scratch}/${name}.db`);
    return { ...variable, value };
  });
}

/** Whether the value names a database, and not only its host or its user. */
function isWhole({ value }: Named): boolean {
  return /\$\{(postgres|mysql)(\.database)?\}/.test(value) || value.includes(FILE);
}

/**
 * Returns the part of a variable name that identifies the database: `ledger` for `LEDGER_DATABASE_URL`, and "" for
 * `DATABASE_READ_URL`.
 */
function subjectOf(name: string): string {
  const words = name.toUpperCase().split(/[\W_]+/);
  return words
    .filter((word) => !ROLE.test(word))
    .join("_")
    .toLowerCase();
}
