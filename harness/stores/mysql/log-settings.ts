/** Switches on the binary log, with whole rows, for a server that the run starts. Older servers skip what is `loose`. */
export const BINARY_LOG = [
  "--log-bin=binlog",
  "--server-id=1",
  "--loose-binlog-format=ROW",
  "--loose-binlog-row-metadata=FULL",
  // The log survives a killed server without waiting for the disk.
  "--sync-binlog=0",
  // Otherwise a server with a log refuses some functions and triggers of a migration.
  "--loose-log-bin-trust-function-creators=1",
];
