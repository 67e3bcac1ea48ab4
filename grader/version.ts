import { version } from '../package.json';

/** The version of this TypeKV: `0.8.0`. */
export const VERSION: string = version;
