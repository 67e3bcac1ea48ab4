/** The program that `SlipCheck` starts. Its argument is a `SlipSearch`, and it prints the slips, both as JSON. */
import { findSlips } from './find-slips';
import type { SlipSearch } from './slip';

process.stdout.write(JSON.stringify(findSlips(JSON.parse(process.argv[2]!) as SlipSearch)));
