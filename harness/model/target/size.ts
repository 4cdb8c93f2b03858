/** The sizes of a run, from the largest to the smallest. */
export const SIZE_NAMES = ["full", "medium", "small"] as const;

export type SizeName = (typeof SIZE_NAMES)[number];
