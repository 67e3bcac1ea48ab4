/**
 * The exports of each module that is loaded by its name. The simulation knows no module: a system adds its own by
 * augmenting this interface, as `harness/scenario/database/modules.ts` does.
 */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type
export interface Modules {}

export type ModuleName = keyof Modules;
