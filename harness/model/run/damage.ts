/**
 * Classifies the damage that a failed trial caused. The class is used only to rank failures, and never decides whether
 * a trial fails.
 */

/** The kinds of damage, worst first. */
export const DAMAGES = [
  "wrong-amount",
  "undone-state",
  "row-with-amount",
  "wrong-call",
  "foreign-data",
  "lost-write",
  "wrong-row",
  "wrong-message",
  "other",
] as const;

export type Damage = (typeof DAMAGES)[number];
