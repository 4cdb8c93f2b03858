/** The files by which a run claims its report directory, marks its logs, and records. */
export const RUN_MARKS = { claim: "writing", logs: ".idemproof", history: "history.ndjson" };
