/** Some suites give each test its own schema. Its tables stand for the service's tables with the same bare names. */

/** Renames the tables or sequences of `schema`, and leaves out their copies in the schemas of other tests. */
export function inServiceNames<Value>(
  byName: Readonly<Record<string, Value>>,
  schema: string,
  ofService: ReadonlySet<string>,
): Record<string, Value> {
  const byBareName = new Map([...ofService].map((name) => [bareNameOf(name), name]));
  const [kept, renamed]: [Record<string, Value>, Record<string, Value>] = [{}, {}];
  for (const [name, value] of Object.entries(byName)) {
    const bare = bareNameOf(name);
    const original = ofService.has(bare) ? bare : byBareName.get(bare);
    if (ofService.has(name) || original === undefined) kept[name] = value;
    else if (schemaOf(name) === schema) renamed[original] = value;
  }
  return { ...kept, ...renamed };
}

export function schemaOf(name: string): string {
  return name.includes(".") ? name.slice(0, name.lastIndexOf(".")) : "public";
}

export function bareNameOf(name: string): string {
  return name.slice(name.lastIndexOf(".") + 1);
}
