import { version } from '../package.json';

/** The version of this TypeKV: `0.13.0`. */
export const VERSION: string = version;
