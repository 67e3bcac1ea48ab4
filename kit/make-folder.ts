/** For scripts and tests that were written for commit 154c0e9. As with the engines, a solution may not import it. */
export { makeFolder } from './engines/make-folder';
