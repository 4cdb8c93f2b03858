/** `Current` as format 1 may store it: without some of the fields that are required today. */
export type Lacking<Current, Field extends keyof Current> = Omit<Current, Field> & {
  readonly [Name in Field]?: Current[Name] | undefined;
};
