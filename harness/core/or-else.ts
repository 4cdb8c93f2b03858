/** For a read that may fail for a harmless reason: a process has ended meanwhile, or a file belongs to another user. */
export function orElse<Value>(read: () => Value, otherwise: Value): Value {
  try {
    return read();
  } catch {
    return otherwise;
  }
}
