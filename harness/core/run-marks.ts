/**
 * The names of the files that identify a run's output: the directory lock, the marker in its logs folder, and the
 * history.
 */
export const RUN_MARKS = { claim: "writing", logs: ".idemproof", history: "history.ndjson" };
