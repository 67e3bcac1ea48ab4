/** Loads a module that all stores share. The name is resolved relative to this file. */
export const loadShared: (name: string) => object = require;
