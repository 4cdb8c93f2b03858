/**
 * Enables the binary log with full rows, for a server that the run starts. Older servers ignore unknown `--loose-`
 * options.
 */
export const BINARY_LOG = [
  "--log-bin=binlog",
  "--server-id=1",
  "--loose-binlog-format=ROW",
  "--loose-binlog-row-metadata=FULL",
  // Do not wait for the disk. The log still survives if the server is killed.
  "--sync-binlog=0",
  // Without this option, a server with a binary log rejects some functions and triggers in migrations.
  "--loose-log-bin-trust-function-creators=1",
];
