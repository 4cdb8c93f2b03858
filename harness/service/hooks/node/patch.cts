/** Wraps library methods. With an unknown library version, no lines are found, but the library must keep working. */
export type Fields = Record<string, unknown>;
export type Method = (this: Fields, ...given: unknown[]) => unknown;
/** A pattern for the path of a CommonJS module, and the function that patches its exports. */
export type Driver = readonly [RegExp, (exports: Fields & { prototype: Fields }) => void];

function wrap(owner: object, method: string, wrapper: (original: Method) => Method): void {
  const original = Object.hasOwn(owner, method) && Reflect.get(owner, method);
  if (typeof original !== "function") return;
  const wrapped = wrapper(original);
  // Copy the function's properties, because libraries read its `length` and its `promisify` symbol.
  for (const key of Reflect.ownKeys(original))
    if (key !== "prototype") Reflect.defineProperty(wrapped, key, Object.getOwnPropertyDescriptor(original, key) ?? {});
  Reflect.set(owner, method, wrapped);
}

function after(owner: object, method: string, then: (given: unknown[], result: unknown, self: Fields) => void): void {
  wrap(
    owner,
    method,
    (original) =>
      function (...given) {
        const result = original.apply(this, given);
        safely(() => then(given, result, this));
        return result;
      },
  );
}

/** Returns undefined if `work` throws. No error of the hook may reach the service. */
function safely<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

function textOf(given: unknown, field: string): string {
  return String(typeof given === "string" ? given : (given as Fields | undefined)?.[field]);
}

const exported = { wrap, after, safely, textOf };
export type Exports = typeof exported;
module.exports = exported;
