/**
 * Waits for all to settle, even after a failure, so that no work outlives the cleanup. Then throws the first failure,
 * in the order of the list.
 */
export async function settleAll<Works extends readonly unknown[] | []>(
  works: Works,
): Promise<{ -readonly [Index in keyof Works]: Awaited<Works[Index]> }> {
  await Promise.allSettled(works);
  return Promise.all(works);
}
