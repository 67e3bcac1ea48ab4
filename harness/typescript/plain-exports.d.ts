/** @param source the TypeScript of the module that has just loaded */
export function plainExports(exports: unknown, source: string): unknown;
