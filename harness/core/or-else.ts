/**
 * Returns `otherwise` if `read` throws. Use it where failure is harmless, such as when a process has ended or a file
 * belongs to another user.
 */
export function orElse<Value>(read: () => Value, otherwise: Value): Value {
  try {
    return read();
  } catch {
    return otherwise;
  }
}
