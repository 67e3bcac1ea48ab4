declare const harden: (<Value>(value: Value) => Value) | undefined;

/** Freezes everything that a value leads to, so that stores cannot keep state on it. Does nothing before `lockDown`. */
export function deepFreeze<Value>(value: Value): Value {
  return typeof harden === 'function' ? harden(value) : value;
}
