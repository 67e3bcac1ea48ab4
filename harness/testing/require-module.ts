/** Loads a module by its `#` name, as an import of the test would. It stands in for the loader of solutions. */
export function requireModule<Exports>(name: string): Exports {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require(name) as Exports;
}
