import { version } from '../package.json';

/** The version of this TypeKV: `0.12.0`. */
export const VERSION: string = version;
