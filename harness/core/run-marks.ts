/**
 * The names of the files that identify a run's output: the directory lock, the marker in its logs folder, the
 * history, and the progress for `--resume`.
 */
export const RUN_MARKS = {
  claim: "writing",
  logs: ".idemproof",
  history: "history.ndjson",
  progress: "progress.ndjson",
};
