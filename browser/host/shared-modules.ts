/** A browser cannot freeze what stores would share, so each of them gets its own instance of every module. */
export const SharedModules = undefined;
